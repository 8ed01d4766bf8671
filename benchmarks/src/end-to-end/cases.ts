/** How a case of LiteBus differs from the default. */
export interface BusVariant {
  /** The PostgreSQL transport uses the server of the services. */
  readonly broker: 'rabbitmq' | 'kafka' | 'postgres'
  /** The number of ordering keys. @defaultValue one for each event */
  readonly keys?: number
  /** The option of the transactional handler. @defaultValue one commit for each event */
  readonly maxPerCommit?: number
  readonly isBatch?: true
  readonly isEncrypted?: true
}

/** A row of the report. It is passed to the services as JSON. */
export interface Case extends BusVariant {
  readonly label: string
  readonly side: 'hand-made' | 'library' | 'litebus'
  /** The size of an event as JSON. @defaultValue 300 */
  readonly bodyBytes?: number
  /** The folder of the checkout whose packages run. @defaultValue this one */
  readonly checkout?: string
}

const liteBus = { side: 'litebus', broker: 'rabbitmq' } as const

const cases = new Map<string, Case>([
  ['hand-made', { label: 'Hand-made outbox', side: 'hand-made', broker: 'rabbitmq' }],
  ['litebus', { ...liteBus, label: 'LiteBus' }],
  ['shared-commits', { ...liteBus, label: 'LiteBus, maxPerCommit: 20', maxPerCommit: 20 }],
  ['pg-transactional-outbox', { label: 'pg-transactional-outbox', side: 'library', broker: 'rabbitmq' }],
  ['kafka', { ...liteBus, label: 'LiteBus, Kafka', broker: 'kafka' }],
  ['postgres', { ...liteBus, label: 'LiteBus, PostgreSQL transport', broker: 'postgres' }],
  ['ten-keys', { ...liteBus, label: 'LiteBus, ten keys', keys: 10 }],
  ['large-bodies', { ...liteBus, label: 'LiteBus, bodies of 64 KB', bodyBytes: 65_536 }],
  ['batch', { ...liteBus, label: 'LiteBus, batch handler', isBatch: true }],
  ['encrypted', { ...liteBus, label: 'LiteBus, encrypted', isEncrypted: true }],
])

/** The cases of a list with commas, in its order. */
export function casesOf(list: string): Case[] {
  return [...new Set(list.split(','))].map((name) => {
    const found = cases.get(name)
    if (found === undefined)
      throw new Error(`expected --case to list some of ${[...cases.keys()].join()}, found ${list}`)
    return found
  })
}
