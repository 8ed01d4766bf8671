import { quote, type Relocations } from '@litebus/storage-postgres/internal'

/** A partition of the service whose layout is in the schema `base`. */
export interface Partition {
  readonly base: string
  readonly name: string
}

/** The quoted names of an installed partition. */
export interface PartitionNames {
  readonly schema: string
  /** The shard of a durable table, or the node's own copy of a sequence or an unlogged table. */
  readonly relation: (name: string) => string
  /** The setting that records how far a transaction has passed the fence. */
  readonly setting: string
}

/** The distributed schema of a partition, unquoted. */
export function schemaOfPartition(base: string, name: string): string {
  return `${base}_${name}`
}

/** A distributed schema cannot have relations that belong to a node, so those are in the base schema. */
export function nodeRelation({ base, name }: Partition, relation: string): string {
  return `${quote(base)}.${quote(`${name}_${relation}`)}`
}

/** Builds the names of a partition. */
export function namesOf(schema: string, relocations: Relocations): PartitionNames {
  return {
    schema: quote(schema),
    setting: `'litebus.fence_${schema}'`,
    relation(name) {
      const found = relocations.get(name)
      if (found === undefined)
        throw new Error(`expected the relation ${name} in schema "${schema}", found none`)
      return found
    },
  }
}
