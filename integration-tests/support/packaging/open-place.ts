import type { Scope } from '@litebus/conformance'
import type { Provided, ServiceName } from '../services/describe-with-services.ts'
import type { TestedTransport } from '../transports/tested-transports.ts'
import { packageOfSystem, type InstalledPlace, type MessageProgram } from './message-program.ts'

/** Creates a queue or topic that a program in another process can use. */
export async function openPlace(
  scope: Scope,
  services: Provided<ServiceName>,
  { name, prepare }: TestedTransport,
): Promise<InstalledPlace> {
  const { open, address } = await prepare(scope, services)
  if (address === undefined)
    throw new Error(`expected a broker that other processes can reach, found ${name}`)
  const { destination, source } = await (await open(scope)).createDestination('plain')
  return { ...address, destination, source }
}

/** The package that reaches a place. */
export function transportOf({ system }: InstalledPlace): MessageProgram['transports'][number] {
  const name = packageOfSystem[system]
  if (name === undefined) throw new Error(`expected an entry for ${system} in message-program.ts, found none`)
  return name
}

/** The queue of a broker in memory, which each program makes for itself. */
export const memoryPlace: InstalledPlace = {
  system: 'memory',
  url: '',
  destination: 'orders',
  source: 'orders',
}
