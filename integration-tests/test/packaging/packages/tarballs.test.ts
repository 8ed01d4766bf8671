import { mkdtemp, readFile, stat, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { transform } from '@swc/core'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import {
  checkClassicTypes,
  checkTypes,
  compilers,
  prepareTypeCheck,
} from '../../../support/packaging/check-types.ts'
import { program } from '../../../support/packaging/inbox-program.ts'
import { closure, installConsumer, linkConsumer } from '../../../support/packaging/install-consumer.ts'
import { broughtBy, installedPackages } from '../../../support/packaging/installed-packages.ts'
import { oldestNode } from '../../../support/packaging/installed-tools.ts'
import { exportsByImport, exportsByRequire } from '../../../support/packaging/load-package.ts'
import { sizeBudgets } from '../../../support/packaging/size-budgets.ts'
import { builtPackages, packPackages, type PackedPackage } from '../../../support/packaging/pack-packages.ts'
import { runBundled, testInNestProject } from '../../../support/packaging/projects.ts'
import { removeProjects } from '../../../support/packaging/remove-projects.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const names = await builtPackages()
const adapterTypes = ['@types/node', '@types/pg']
/* Libraries that a package uses inside, none of them an SDK. A new one is a decision, and is written down here. */
const libraries: ReadonlyMap<string, readonly string[]> = new Map([
  ['@litebus/bus', ['croner']],
  ['@litebus/cli', ['commander', 'jsoncompat', 'yaml']],
  ['@litebus/console', ['chartist', 'preact', 'preact-render-to-string']],
])

let work: string
let packed: ReadonlyMap<string, PackedPackage>

beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), 'litebus-packaging-'))
  packed = await packPackages(work)
  await prepareTypeCheck(work, adapterTypes)
}, 360_000)

afterAll(() => {
  removeProjects(work)
})

function consumerOf(name: string): string {
  return join(work, name.replace('@litebus/', ''))
}

const installs = new Map<string, Promise<void>>()

/** Installs a package into its consumer, once for all tests. */
function installAlone(name: string): Promise<void> {
  const install = installs.get(name) ?? linkConsumer({ folder: consumerOf(name), names: [name], packed })
  installs.set(name, install)
  return install
}

test('every package of the workspace is packed', () => {
  expect([...packed.keys()].sort()).toEqual(names)
})

test('no package is larger than its budget', async () => {
  const sizes = await Promise.all(
    [...packed.values()].map(async ({ name, tarball }) => ({
      name,
      size: (await stat(tarball)).size / 1000,
    })),
  )
  const tooLarge = sizes.filter(({ name, size }) => !(size <= (sizeBudgets[name] ?? 0)))
  expect(tooLarge).toEqual([])
})

describe.each(names)('%s from its tarball', (name) => {
  beforeAll(() => installAlone(name), 300_000)

  test('pulls in nothing but packages of ours, the libraries that they are known to use, and its own SDK', async () => {
    const ours = closure([name], packed)
    const sdks = ours.flatMap((one) => Object.keys(one.peerDependencies)).filter((peer) => !packed.has(peer))
    const allowed = new Set([
      ...ours.flatMap((one) => [one.name, ...(libraries.get(one.name) ?? [])]),
      '@standard-schema/spec',
      ...(await broughtBy(consumerOf(name), sdks)),
    ])
    expect((await installedPackages(consumerOf(name))).filter((found) => !allowed.has(found))).toEqual([])
    // A program ships with its SDKs; other packages leave the choice to the user.
    const { dependencies, peerDependencies } = packed.get(name) ?? {}
    const declared = Object.keys({ ...dependencies, ...peerDependencies })
    expect(sdks.filter((sdk) => !declared.includes(sdk))).toEqual([])
  })

  test('offers the same names to import and to require', async () => {
    const request = { node: oldestNode, folder: consumerOf(name), name }
    const imported = await exportsByImport(request)
    expect(await exportsByRequire(request)).toEqual(imported)
  })
})

describe('all packages', () => {
  beforeAll(() => installConsumer({ folder: consumerOf('all'), names, packed }), 300_000)

  test('compile as CommonJS without exports, and run in Jest with its default settings', async () => {
    const folder = consumerOf('all')
    await checkClassicTypes(folder, program)
    const { code } = await transform(program, {
      swcrc: false,
      jsc: { target: 'es2023', parser: { syntax: 'typescript' } },
      module: { type: 'commonjs' },
    })
    await writeFile(
      join(folder, 'classic.test.cjs'),
      `${code}\ntest('handles', async () => expect(await exports.handleOne()).toEqual(['Pending', '7']))\n`,
    )
    const jest = join(dirname(createRequire(import.meta.url).resolve('jest/package.json')), 'bin/jest.js')
    const settings = JSON.stringify({ testMatch: ['**/classic.test.cjs'], transform: {} })
    const args = [jest, '--rootDir', folder, '--config', settings]
    const run = runCommand(process.execPath, args, { cwd: folder, env: { PATH: process.env.PATH } })
    await expect(run).resolves.toBeDefined()
  }, 120_000)

  test('compile in a project of the Nest CLI, and run in its tests with ts-jest', async () => {
    const spec = `
      import { handleOne } from './program'
      test('handles', async () => expect(await handleOne()).toEqual(['Pending', '7']))
    `
    const tested = testInNestProject(join(consumerOf('all'), 'nest'), { program, test: spec })
    await expect(tested).resolves.toBeUndefined()
  }, 120_000)

  test.each(['esm', 'cjs'] as const)('work from one file that a bundler made, as %s', async (format) => {
    // NestJS itself can be bundled only with a list of its optional packages.
    const included = names.filter((name) => name !== '@litebus/nestjs')
    // Used as a whole, each package is in the bundle with all it has.
    const all = included.map((name, index) => `import * as m${String(index)} from '${name}'\n`).join('')
    const count = `[${included.map((_, index) => `m${String(index)}`).join()}].length`
    const bundled = `${all}${program}\nvoid handleOne().then((seen) => console.log(seen.join(), ${count}))`
    expect(await runBundled(consumerOf('all'), bundled, format)).toBe(
      `Pending,7 ${String(included.length)}\n`,
    )
  })

  test('load a bus and its storage from a few files', async () => {
    const code = `
      const load = (url, context, next) => (console.log(url), next(url, context))
      process.getBuiltinModule('module').registerHooks({ load })
      await Promise.all([import('@litebus/bus'), import('@litebus/storage-postgres')])`
    const urls = await runCommand(process.execPath, ['--input-type=module', '--eval', code], {
      cwd: consumerOf('all'),
    })
    expect(urls.match(/@litebus/g)?.length).toBeLessThan(40)
  })

  test('let a bundler drop what a program does not use', async () => {
    const code = `import { defineContract } from '@litebus/core'\nconsole.log(defineContract({ name: 'a', version: 1 }).name)`
    expect(await runBundled(consumerOf('all'), code, 'esm')).toBe('a\n')
    expect(await readFile(join(consumerOf('all'), 'bundle.mjs'), 'utf8')).not.toContain('createMessageWriter')
  })

  test.each([
    [[], /at readBusOptions \(.*@litebus\/bus\/dist\//],
    [['--enable-source-maps'], /at readBusOptions \(.*@litebus\/bus\/src\/plan\/bus-options\.ts:\d/],
    [['--no-require-module'], /at readBusOptions \(.*@litebus\/bus\/dist\/cjs\//],
  ])('have readable stack traces with %j', async (flags, frame) => {
    const args = [...flags, '--input-type=commonjs', '--eval', "require('@litebus/bus').createBus({})"]
    await expect(runCommand(process.execPath, args, { cwd: consumerOf('all') })).rejects.toThrow(frame)
  })

  test.each(names)('have the same exports of %s as its own installation', async (name) => {
    const node = process.execPath
    const together = await exportsByImport({ node, folder: consumerOf('all'), name })
    expect(together).toEqual(await exportsByImport({ node, folder: consumerOf(name), name }))
  })

  test.each(compilers)(
    'have strict types for %s, each alone and together',
    async (compiler) => {
      expect(await checkTypes(work, compiler)).toBe(2 * (names.length + 1))
    },
    120_000,
  )
})

describe.each([
  ['without', '@litebus/transport-kafka', /^(OPTIONS_INVALID.*npm install kafkajs.*\n){2}$/u],
  // The command-line tool installs KafkaJS.
  ['with', '@litebus/cli', /^(TRANSPORT_UNAVAILABLE.*(?:Closed connection|Connection error).*\n){2}$/u],
])('the Kafka transport %s KafkaJS installed', (_, installed, printed) => {
  const folder = (): string => consumerOf(installed)
  const connect = `
    const server = process.getBuiltinModule('net').createServer((socket) => socket.destroy())
    server.listen(0, '127.0.0.1', async () => {
      const transport = kafkaTransport({ brokers: '127.0.0.1:' + server.address().port, groupId: 'g' })
      const print = (error) => console.log(error.code, error.message)
      await transport.probe().catch(print)
      await transport.consumer.subscribe({ source: 't', maxInFlight: 1 }, () => {}).catch(print)
      await transport.close()
      server.close()
    })`
  beforeAll(() => installAlone(installed), 300_000)

  test.each(['esm', 'cjs'] as const)('looks for it on first use in a bundle, as %s', async (format) => {
    const bundled = `import { kafkaTransport } from '@litebus/transport-kafka'${connect}`
    expect(await runBundled(folder(), bundled, format)).toMatch(printed)
  })

  test('looks for it on first use in the CommonJS build', async () => {
    const script = `const { kafkaTransport } = require('@litebus/transport-kafka')${connect}`
    const args = ['--no-require-module', '--input-type=commonjs', '--eval', script]
    expect(await runCommand(process.execPath, args, { cwd: folder() })).toMatch(printed)
  })
})

describe('the SQS transport without the SNS client', () => {
  const folder = (): string => consumerOf('@litebus/transport-sqs')
  const apply = `
    const credentials = { accessKeyId: 'test', secretAccessKey: 'test' }
    const server = process.getBuiltinModule('net').createServer((socket) => socket.destroy())
    server.listen(0, '127.0.0.1', async () => {
      const endpoint = 'http://127.0.0.1:' + server.address().port
      const transport = sqsTransport({ clientOptions: { endpoint, region: 'us-east-1', credentials } })
      for (const publishes of [[], ['orders']])
        await transport
          .topologyOf({ service: 'orders', publishes, subscribes: [], sendsTo: [], receivesCommands: true })
          .apply()
          .catch((error) => console.log(error.code, error.message))
      await transport.close()
      server.close()
    })`
  beforeAll(() => installAlone('@litebus/transport-sqs'), 300_000)

  test('can be bundled, and asks for the package only for streams', async () => {
    const bundled = `import { sqsTransport } from '@litebus/transport-sqs'${apply}`
    expect(await runBundled(folder(), bundled, 'cjs')).toMatch(
      /^TRANSPORT_UNAVAILABLE.*\nOPTIONS_INVALID.*npm install @aws-sdk\/client-sns.*\n$/u,
    )
  })
})
