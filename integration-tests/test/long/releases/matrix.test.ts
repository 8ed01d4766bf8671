import { cp, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { withScope } from '@litebus/conformance'
import { closure } from '../../../support/packaging/install-consumer.ts'
import {
  createInstalledProject,
  sendThrough,
  type InstalledProject,
  type MessageRun,
} from '../../../support/packaging/installed-project.ts'
import { packagesOf, type MessageProgram } from '../../../support/packaging/message-program.ts'
import { memoryPlace, openPlace, transportOf } from '../../../support/packaging/open-place.ts'
import { packPackages, type PackedPackage } from '../../../support/packaging/pack-packages.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { testedTransports } from '../../../support/transports/tested-transports.ts'

let work: string
let packed: ReadonlyMap<string, PackedPackage>
let all: InstalledProject

/** A project that has what a program imports, and nothing else of ours. */
function installFor(name: string, program: MessageProgram): Promise<InstalledProject> {
  const tarballs = closure(packagesOf(program), packed).map(({ tarball }) => tarball)
  // The user chooses Kafka's client, so npm does not install one.
  const clients = program.transports.includes('transport-kafka') ? ['kafkajs'] : []
  return createInstalledProject(join(work, name), [...tarballs, ...clients])
}

beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), 'litebus-matrix-'))
  packed = await packPackages(join(work, 'tarballs'))
  const tarballs = [...packed.values()].map(({ tarball }) => tarball)
  all = await createInstalledProject(join(work, 'all'), [...tarballs, '@types/node@26', '@types/pg'])
}, 200_000)
afterAll(async () => {
  await rm(work, { recursive: true, force: true })
}, 200_000)

const formats = ['esm', 'cjs'] as const
const remote = testedTransports.filter((one) => one.remote && !one.name.includes('FIFO'))

await describeWithServices('a message', ['postgres', 'rabbitmq', 'kafka', 'sqs'], (services) => {
  const provided = services as Parameters<typeof openPlace>[1]

  /** Runs a program in each format, on a new database and new queues of some brokers. */
  async function send(
    transports: typeof remote,
    storage: MessageProgram['storage'],
    run: (mix: MessageRun) => Promise<void>,
  ): Promise<void> {
    for (const format of formats) {
      await withScope(async (scope) => {
        const database = scope.use(await services.postgres.createDatabase())
        const places = await Promise.all(transports.map((one) => openPlace(scope, provided, one)))
        const mix = { storage, transports: places.map(transportOf), places, databaseUrl: database.url }
        await run({ ...mix, format })
      })
    }
  }

  test.each(remote.map((one) => [one.package, one] as const))(
    'passes through %s as the only adapter for an external system',
    async (name, transport) => {
      const mix = { format: 'esm', storage: 'storage-memory' } as const
      const { folder } = await installFor(name, {
        ...mix,
        transports: [name] as MessageProgram['transports'],
      })
      const sent = send([transport], mix.storage, (run) => sendThrough(folder, run))
      await expect(sent).resolves.toBeUndefined()
    },
    200_000,
  )

  test('passes through storage-postgres as the only adapter for an external system', async () => {
    const mix = { storage: 'storage-postgres', transports: ['transport-memory'] } as const
    const { folder } = await installFor(mix.storage, { ...mix, format: 'esm' })
    const sent = send([], mix.storage, (run) =>
      sendThrough(folder, { ...run, ...mix, places: [memoryPlace] }),
    )
    await expect(sent).resolves.toBeUndefined()
  }, 200_000)

  const pairs = remote.flatMap((one, index) => remote.slice(index + 1).map((other) => [one, other] as const))
  test.each(pairs.map((pair) => [pair.map(({ name }) => name).join(' and '), pair] as const))(
    'passes through %s in one process',
    async (_, pair) => {
      const sent = send([...pair], 'storage-postgres', (run) => sendThrough(all.folder, run))
      await expect(sent).resolves.toBeUndefined()
    },
    100_000,
  )

  // The layout that npm creates when two packages require incompatible versions.
  test.each(['outbox', 'storage-postgres', 'transport-amqp'])(
    'passes between %s with a core of its own and all others',
    async (name) => {
      const folder = join(work, `two-cores-${name}`)
      await cp(all.folder, folder, { recursive: true })
      const own = join(folder, 'node_modules/@litebus', name, 'node_modules/@litebus/core')
      await cp(join(folder, 'node_modules/@litebus/core'), own, { recursive: true })
      const rabbitmq = remote.filter((one) => one.package === 'transport-amqp')
      const sent = send(rabbitmq, 'storage-postgres', (run) => sendThrough(folder, run))
      await expect(sent).resolves.toBeUndefined()
    },
    100_000,
  )

  test.each(['26.0.0', '26'])(
    'passes on Node %s, through every broker',
    async (version) => {
      const name = `node-${process.platform}-${process.arch}`
      const { folder } = await createInstalledProject(join(work, `node-${version}`), [`${name}@${version}`])
      const node = join(folder, 'node_modules', name, 'bin/node')
      const sent = send(remote, 'storage-postgres', (run) => sendThrough(all.folder, { ...run, node }))
      await expect(sent).resolves.toBeUndefined()
    },
    200_000,
  )

  test.each(['5.6', '5.7', '5.8', '5.9', '6', '7'])(
    'passes in a strict program that TypeScript %s compiles, through every broker',
    async (version) => {
      const { folder } = await createInstalledProject(join(work, `typescript-${version}`), [
        `typescript@${version}`,
      ])
      const compiler = join(folder, 'node_modules/typescript/bin/tsc')
      const sent = send(remote, 'storage-postgres', (run) => sendThrough(all.folder, { ...run, compiler }))
      await expect(sent).resolves.toBeUndefined()
    },
    300_000,
  )
})
