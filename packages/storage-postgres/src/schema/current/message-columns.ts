/*
 * The fields of a message that SQL reads. Rows that packages of schema version 3 or earlier wrote have them only in their
 * metadata, and so does an id that a text column cannot hold. That text is searched, not parsed: JSON types reject some
 * header values, and the metadata of a foreign row may be invalid.
 */
import { isStorableText } from '@litebus/core/adapter'
import { literal } from '../names.ts'
import { indexedId, mentions, type MetadataId } from './search-indexes.ts'

const idColumns: Readonly<Record<MetadataId, string>> = {
  correlationId: 'correlation_id',
  causationId: 'causation_id',
  sourceId: 'source_id',
}

/** Matches the headers in the metadata, which can have the name of a field. */
export const headersPattern: string = literal(String.raw`"headers":\{(?:"(?:[^"\\]|\\.)*"[:,]?)*\}`)

/** The value of an id's column. */
export function storedId(id: string | undefined): string | null {
  return id !== undefined && isStorableText(id) ? id : null
}

/** The group of a message row. The default group is the empty string. */
export function groupOf(row: string): string {
  return `coalesce(${row}.group_name,
    case when starts_with(${row}.metadata, '{"group":"') then split_part(${row}.metadata, '"', 4) else '' end)`
}

/** True for a message row that has any id of this kind. */
export function hasAnyId(row: string, field: MetadataId): string {
  return `(${row}.${idColumns[field]} is not null or ${hasMember(row, `'"${field}":"'`)})`
}

/** True for a message row with this id. `bind` adds a text parameter, and returns its placeholder. */
export function hasId(
  row: string,
  field: MetadataId,
  id: string,
  bind: (text: string | null) => string,
): string {
  const member = bind(`"${field}":${JSON.stringify(id)}`)
  const metadata = `${row}.metadata`
  return `${mentions(metadata, field)} and ${indexedId(metadata, field)} = ${indexedId(member, field)}
    and coalesce(${row}.${idColumns[field]} = ${bind(storedId(id))}, ${hasMember(row, member)})`
}

/** The `case` keeps the regular expression from running on every row of a table that lacks the index. */
function hasMember(row: string, member: string): string {
  return `case when strpos(${row}.metadata, ${member}) > 0
    then strpos(regexp_replace(${row}.metadata, ${headersPattern}, ''), ${member}) > 0 else false end`
}
