import { join } from 'node:path'
import type { createBus } from '@litebus/bus'
import type { postgresStorage } from '@litebus/storage-postgres'
import { checkOutForThisProcess, previousRelease } from '../compatibility/release-checkout.ts'

/** What an instance takes from another release of LiteBus. Its contracts and handlers stay those of the model. */
export interface Packages {
  readonly createBus: typeof createBus
  readonly postgresStorage: typeof postgresStorage
}

let loaded: Promise<Packages> | undefined

export function previousPackages(): Promise<Packages> {
  return (loaded ??= load())
}

async function load(): Promise<Packages> {
  const release = await checkOutForThisProcess(previousRelease)
  const entryOf = (name: string) =>
    import(join(release.folder, 'packages', name, 'src/index.ts')) as Promise<Packages>
  return { ...(await entryOf('bus')), ...(await entryOf('storage-postgres')) }
}
