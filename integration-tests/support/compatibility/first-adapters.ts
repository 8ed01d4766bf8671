import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import type { DedupBinding, StoreBinding, TransportBinding } from '@litebus/conformance'
import type { Transport } from '@litebus/core'
import type { ExampleProject } from '../readmes/example-project.ts'
import type { ReleaseCheckout } from './release-checkout.ts'

interface FirstAdapters {
  readonly store: StoreBinding
  readonly dedup: DedupBinding
  readonly transport: TransportBinding
}

interface ToyBroker {
  declare(queue: string): void
  count(queue: string): number
  remove(queue: string): void
  cancel(queue: string): void
  cut(): void
}

interface AdapterExports {
  readonly memoryBinding: StoreBinding
  readonly memoryDedupBinding: DedupBinding
  readonly createToyBroker: () => ToyBroker
  readonly toyTransport: (broker: ToyBroker) => Transport
}

const modules = [
  'storage-memory/test/memory-fixture.ts',
  'conformance/test/how-to/toy-broker.ts',
  'conformance/test/how-to/toy-transport.ts',
]

/**
 * Copies the memory store and the toy transport of the first release into a project and loads them. There they use the
 * project's packages, as the adapters of a third party would.
 */
export async function addFirstAdapters(
  project: ExampleProject,
  release: ReleaseCheckout,
): Promise<FirstAdapters> {
  for (const path of ['storage-memory/src', ...modules])
    await cp(join(release.folder, 'packages', path), join(project.folder, 'src', path), { recursive: true })
  await project.add({ name: 'adapters', code: modules.map((path) => `export * from './${path}'\n`).join('') })
  const loaded = (await import(join(project.folder, 'src/adapters.ts'))) as AdapterExports
  return { store: loaded.memoryBinding, dedup: loaded.memoryDedupBinding, transport: toyBinding(loaded) }
}

function toyBinding({ createToyBroker, toyTransport }: AdapterExports): TransportBinding {
  return {
    adapter: 'toy',
    profile: {
      kinds: { plain: toyTransport(createToyBroker()).capabilitiesOf('any') },
      foreignPublisher: false,
    },
    open: () => {
      const broker = createToyBroker()
      let created = 0
      return Promise.resolve({
        createDestination() {
          created += 1
          const name = `queue-${String(created)}`
          broker.declare(name)
          return Promise.resolve({ destination: name, source: name })
        },
        connect: () => toyTransport(broker),
        count: (source) => Promise.resolve(broker.count(source)),
        deleteSource(source) {
          broker.remove(source)
          return Promise.resolve()
        },
        disrupt: {
          cutConnections() {
            broker.cut()
            return Promise.resolve()
          },
          cancelConsumers(source) {
            broker.cancel(source)
            return Promise.resolve()
          },
        },
      })
    },
  }
}
