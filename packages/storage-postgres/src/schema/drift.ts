import { createHash } from 'node:crypto'
import type { Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { enqueueFunctions } from './current/enqueue.ts'
import { currentFunctions } from './current/functions.ts'
import { searchIndexName } from './current/search-indexes.ts'
import { functionName, manifestArguments, ownFunctions, readManifest } from './manifest.ts'
import type { Migration } from './migration.ts'

/** What a schema is compared with. */
interface Expected {
  /** The definitions that the migration has recorded. */
  readonly manifest: Readonly<Record<string, string>>
  /** Whether this package defines the functions. Their record is then ignored, since a tool may have altered the script. */
  readonly hasOwnFunctions: boolean
  /** Whether further indexes may exist. */
  readonly acceptsIndexes: boolean
}

/** Lists every object that is missing, changed or added, except for the search indexes. */
export async function findDrift(
  run: Run,
  names: Names,
  migrations: readonly Migration[],
  { manifest, hasOwnFunctions, acceptsIndexes }: Expected,
): Promise<readonly string[]> {
  const found = await readManifest(run, names, migrations)
  const intact = hasOwnFunctions ? await checkFunctions(run, names, migrations) : new Map<string, boolean>()
  return [...new Set([...Object.keys(manifest), ...found.keys()])].flatMap((name) => {
    const [recorded, actual] = [manifest[name], found.get(name)]
    if (searchIndexName.test(name) || intact.get(name) === true) return []
    if (actual === undefined) return `${name} is missing`
    if (recorded === undefined)
      return acceptsIndexes && name.startsWith('index ') ? [] : `${name} is not of this schema`
    if (intact.has(name)) return `${name}: expected the definition of this package, found another`
    return unqualified(actual, names) === unqualified(recorded, names)
      ? []
      : `${name}: expected ${recorded}, found ${actual}`
  })
}

/** The server qualifies a name only if the `search_path` of the session does not find it. */
function unqualified(definition: string, { schema, schemaName }: Names): string {
  return ['pg_catalog', schema, schemaName].reduce(
    (text, name) => text.replaceAll(`${name}.`, ''),
    definition,
  )
}

/** Editors and Git change the indentation and line endings of a script. */
const whiteSpace = /[ \t\r\n]+/gu

/** For each installed function, whether its body and settings are those of a function of this package. */
async function checkFunctions(
  run: Run,
  names: Names,
  migrations: readonly Migration[],
): Promise<ReadonlyMap<string, boolean>> {
  const digests = new Set(
    [
      ...currentFunctions(names),
      ...enqueueFunctions(names),
      ...enqueueFunctions(names, 'litebus_enqueue'),
    ].map(digestOf),
  )
  const [schema, prefix, , functions] = manifestArguments(names, migrations)
  const rows = await run(
    `select ${functionName}, encode(sha256(convert_to(
      concat_ws(';', p.prosecdef::text, array_to_string(p.proconfig, ';'), regexp_replace(p.prosrc, $3, ' ', 'g')), 'UTF8')), 'hex')
    ${ownFunctions}`,
    [schema, prefix, whiteSpace.source, functions],
  )
  return new Map(rows.map(([name, digest]) => [String(name), digests.has(String(digest))]))
}

function digestOf(definition: string): string {
  const [head = '', body = ''] = definition.split('$litebus$')
  const options = head.slice(head.lastIndexOf('language plpgsql'))
  const settings = [...options.matchAll(/set (\w+) = '?(\w+(?:, \w+)*)/gu)].map((match) =>
    match.slice(1).join('='),
  )
  const parts = [options.includes('security definer'), ...settings, body.replace(whiteSpace, ' ')]
  return createHash('sha256').update(parts.join(';')).digest('hex')
}
