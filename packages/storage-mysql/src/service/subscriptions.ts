import type { StreamNote, StreamNotes, SubscriptionSnapshot, SubscriptionStore } from '@litebus/core/adapter'
import type { Context } from '../database/context.ts'
import { binary, jsonLiteral, literal, nameOf, now } from '../sql/literals.ts'
import { integer, parsed, text, textOrNull, type Cell, type Row } from '../sql/rows.ts'

const ageMsOf = (age: Cell): number => Math.max(0, integer(age)) / 1000

/** Builds the store of subscriptions. It never reads in the caller's transaction, whose snapshot can be old. */
export function createSubscriptionStore(context: Context): SubscriptionStore {
  const { t, database, ready } = context
  const doing = 'change subscriptions'
  async function read(): Promise<SubscriptionSnapshot> {
    await ready()
    const rows = await database.read(
      'list subscriptions',
      `SELECT *, ${now} - added_at AS age FROM ${t.subscription} ORDER BY added_at`,
    )
    const keyOf = ({ contract, grp }: Row) => ({ contract: text(contract), group: text(grp) })
    return {
      subscriptions: rows
        .filter(({ age }) => age !== null)
        .map((row) => ({
          ...keyOf(row),
          movedFrom: textOrNull(row.moved_from) ?? undefined,
          ageMs: ageMsOf(row.age),
        })),
      lineages: rows
        .filter(({ lineage }) => lineage !== null)
        .map((row) => ({ ...keyOf(row), lineage: text(row.lineage) })),
    }
  }
  return {
    streams: createStreamNotes(context),
    read,
    list: async () => (await read()).subscriptions,
    async add(subscriptions) {
      await ready()
      if (subscriptions.length === 0) return
      // Sorted, so that instances that start together lock the rows in the same order.
      const values = subscriptions
        .map(({ contract, group, movedFrom, lineage }) =>
          [contract, group, movedFrom, lineage].map((value) => literal(value)),
        )
        .map((row) => `(${row.join()}, ${now})`)
        .sort()
      await database.write(
        doing,
        `INSERT INTO ${t.subscription} VALUES ${values.join()} ON DUPLICATE KEY UPDATE moved_from = VALUES(moved_from),
          lineage = COALESCE(VALUES(lineage), lineage), added_at = COALESCE(added_at, VALUES(added_at))`,
      )
    },
    async remove(subscriptions) {
      await ready()
      if (subscriptions.length === 0) return
      const each = subscriptions.map(
        ({ contract, group }) => `contract = ${literal(contract)} AND grp = ${literal(group)}`,
      )
      await database.write(doing, `UPDATE ${t.subscription} SET added_at = NULL WHERE ${each.join(' OR ')}`)
    },
  }
}

function createStreamNotes({ t, database, ready }: Context): StreamNotes {
  async function write({ stream, fact, value, by }: StreamNote, newValue: string): Promise<void> {
    await ready()
    await database.write(
      'write a note on a stream',
      `INSERT INTO ${t.fact} VALUES (${binary(nameOf(stream, fact))}, ${literal(value)}, ${now}, ${jsonLiteral({ stream, fact, by })})
      ON DUPLICATE KEY UPDATE value = ${newValue}, noted_at = VALUES(noted_at), doc = VALUES(doc)`,
    )
  }
  return {
    async list() {
      await ready()
      const rows = await database.read(
        'list the notes on streams',
        `SELECT doc, value, ${now} - noted_at AS age FROM ${t.fact}`,
      )
      return rows.map(({ doc, value, age }) => ({
        ...(parsed(doc) as StreamNote),
        value: integer(value),
        ageMs: ageMsOf(age),
      }))
    },
    set: (note) => write(note, 'VALUES(value)'),
    add: (note) => write(note, 'value + VALUES(value)'),
  }
}
