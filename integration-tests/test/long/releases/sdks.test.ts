import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { createInstalledProject } from '../../../support/packaging/installed-project.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const root = fileURLToPath(new URL('../../../..', import.meta.url))
const jest = join(root, 'node_modules/jest/bin/jest.js')

/** Each adapter with its SDK and its suite; the lowest version is that of its peer dependency. */
const adapters = [
  ['storage-postgres', 'pg', '(conformance|packets)'],
  ['transport-amqp', 'amqplib', 'conformance'],
  ['transport-kafka', 'kafkajs', 'conformance'],
  ['transport-sqs', '@aws-sdk/client-sns', 'services'],
  ['transport-sqs', '@aws-sdk/client-sqs', 'conformance'],
  ['transport-azure-service-bus', '@azure/service-bus', '(conformance|sdk-internals)'],
  ['opentelemetry', '@opentelemetry/api', '.*'],
] as const

async function peersOf(name: string): Promise<Readonly<Record<string, string>>> {
  const text = await readFile(join(root, 'packages', name, 'package.json'), 'utf8')
  return (JSON.parse(text) as { peerDependencies?: Record<string, string> }).peerDependencies ?? {}
}

/** The lowest version that a package accepts: what its range begins with. */
async function lowestVersion(name: string, sdk: string): Promise<string> {
  const range = (await peersOf(name))[sdk] ?? ''
  const lowest = /^(?:>=|\^)(\d+(?:\.\d+){0,2})(?: |$)/.exec(range)?.[1]
  if (lowest === undefined)
    throw new Error(`expected a range like >=1.2.3 or ^1.2.3 for ${sdk}, found ${range}`)
  const [major = '', minor = '0', patch = '0'] = lowest.split('.')
  return [major, minor, patch].join('.')
}

test('every package with a peer dependency is among the adapters', async () => {
  const found = []
  for (const name of await readdir(join(root, 'packages')))
    for (const sdk of Object.keys(await peersOf(name))) found.push(`${name} ${sdk}`)
  expect(adapters.map(([name, sdk]) => `${name} ${sdk}`).sort()).toEqual(found.sort())
})

let work: string
beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), 'litebus-sdks-'))
})
afterAll(async () => {
  await rm(work, { recursive: true, force: true })
}, 200_000)

test.each(
  adapters.flatMap(([name, sdk, suite]) =>
    ['lowest', 'newest'].map((which) => [name, which, sdk, suite] as const),
  ),
)(
  '%s passes its suite with the %s version of %s',
  async (name, which, sdk, suite) => {
    const version = which === 'lowest' ? await lowestVersion(name, sdk) : 'latest'
    const { folder } = await createInstalledProject(
      join(work, `${name}-${sdk.replace(/\W/gu, '-')}-${which}`),
      [`${sdk}@${version}`],
    )
    const installed = join(folder, 'node_modules', sdk)
    const mapper = JSON.stringify({ [`^${sdk}$`]: installed })
    const files = `packages/${name}/test/(.*/)?${suite}.test.ts`
    const run = runCommand(process.execPath, [jest, '--moduleNameMapper', mapper, '--forceExit', files], {
      cwd: root,
      env: { ...process.env, LITEBUS_LONG: '' },
      timeoutMs: 400_000,
    })
    await expect(run).resolves.toBeDefined()
  },
  500_000,
)
