import { literal } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { text, type Read } from '../sql/rows.ts'

/** Finds the groups that have rows in a line, with one probe of the index each. */
export async function* groupsOf(read: Read, { queue }: Tables, line: number): AsyncGenerator<string> {
  for (let group = ''; ; yield group) {
    const [next] = await read(`SELECT grp FROM ${queue} FORCE INDEX (line)
      WHERE line = ${literal(line)} AND grp > ${literal(group)} ORDER BY grp LIMIT 1`)
    if (next === undefined) return
    group = text(next.grp)
  }
}
