import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { isBundled } from '../../../../scripts/release/bundle-packages.ts'
import { onSources } from '../../../support/processes/on-sources.ts'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'
import { readPage, root } from '../../../support/readmes/pages.ts'
import { readExamples, type Example } from '../../../support/readmes/read-examples.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'

const examples = [
  ...(await readExamples(join(root, 'README.md'), 'readme')),
  ...(await readExamples(join(root, 'docs/start/tutorial.md'), 'tutorial')),
  ...(await readExamples(join(root, 'docs/choosing/from-bullmq.md'), 'bullmq')),
  ...(await readExamples(join(root, 'docs/choosing/from-pg-boss.md'), 'pg-boss')),
  ...(await readExamples(join(root, 'docs/choosing/from-an-outbox.md'), 'outbox')),
]

function example(name: string): Example {
  const found = examples.find((each) => each.name === name)
  if (found === undefined) throw new Error(`expected the example ${name}, found none`)
  return found
}

/** Runs the billing service during `work`, and ends it with Ctrl-C once it has printed `expected`. */
async function runBilling(
  project: ExampleProject,
  env: NodeJS.ProcessEnv,
  { expected, work }: { expected: string; work?: () => Promise<void> },
): Promise<void> {
  const child = spawn(process.execPath, [...onSources, join(project.folder, 'src/tutorial/billing.ts')], {
    env,
  })
  const closed = once(child, 'close')
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output += text))
  const prints = (text: string): Promise<void> =>
    eventually(
      () => {
        expect(output).toContain(text)
      },
      { expectation: text, timeoutMs: 40_000 },
    )
  try {
    await prints('billing is running')
    await work?.()
    await prints(expected)
    child.kill('SIGINT')
    expect(await closed).toEqual([0, null])
  } finally {
    child.kill('SIGKILL')
  }
}

function withDependencies(name: string): string[] {
  const { dependencies = {} } = JSON.parse(readPage(`packages/${name}/package.json`)) as {
    dependencies?: object
  }
  const own = Object.keys(dependencies).flatMap((each) => /^@litebus\/(.*)/.exec(each)?.[1] ?? [])
  return [name, ...own.flatMap(withDependencies)]
}

test.each(['README.md', 'docs/start/installation.md', 'docs/start/tutorial.md'])(
  '%s installs every tarball that the bus needs',
  (page) => {
    const prefixes = /litebus-\{(.*)\}-\*\.tgz/.exec(readPage(page))?.[1]?.split(',') ?? []
    const needed = ['bus', 'storage-postgres']
      .flatMap(withDependencies)
      .filter((name) => !isBundled(`@litebus/${name}`, '@litebus/bus'))
    expect(needed.filter((name) => !prefixes.some((prefix) => `${name}-`.startsWith(`${prefix}-`)))).toEqual(
      [],
    )
  },
)

await describeWithServices('the first programs', ['postgres'], ({ postgres }) => {
  test.each([
    'readme/shop',
    'tutorial/jobs',
    'tutorial/trial',
    'bullmq/search',
    'pg-boss/sync',
    'outbox/orders',
  ])(
    '%s prints what its page shows',
    async (name) => {
      await using project = await createExampleProject()
      await using database = await postgres.createDatabase()
      await project.add(example(name))
      expect(await project.run(name, { DATABASE_URL: database.url })).toBe(example(name).output)
    },
    60_000,
  )
})

await describeWithServices('the tutorial', ['postgres', 'rabbitmq'], ({ postgres, rabbitmq }) => {
  test('invoices an order, keeps one while billing is stopped, redrives it after its rejection, and switches to a broker', async () => {
    await using project = await createExampleProject()
    await using database = await postgres.createDatabase()
    await using vhost = await rabbitmq.createVhost()
    const env = { DATABASE_URL: database.url }
    await Promise.all(examples.map((each) => project.add(each)))
    const run = async (name: string, more = {}): Promise<void> => {
      expect(await project.run(name, { ...env, ...more })).toBe(example(name).output)
    }

    await runBilling(project, env, { work: () => run('tutorial/orders'), expected: 'invoiced' })
    await run('tutorial/orders', { TOTAL: '5000' })
    await runBilling(project, env, { expected: 'OVER_LIMIT' })
    const billing = example('tutorial/billing')
    await project.add({ ...billing, code: billing.code.replace(/.*OVER_LIMIT.*\n/, '') })
    await runBilling(project, env, { work: () => run('tutorial/redrive'), expected: 'invoiced' })

    const changes = [...readPage('docs/start/tutorial.md').matchAll(/^-(.+)\n\+(.+)/gmu)]
    for (const one of [billing, example('tutorial/orders')]) {
      const code = changes.reduce((text, [, old = '', changed = '']) => text.replace(old, changed), one.code)
      expect(code).not.toContain('postgresTransport')
      await project.add({ ...one, code })
    }
    const broker = { AMQP_URL: vhost.url }
    await runBilling(
      project,
      { ...env, ...broker },
      { work: () => run('tutorial/orders', broker), expected: 'invoiced' },
    )
  }, 300_000)
})
