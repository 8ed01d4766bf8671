/*
 * The fields of a message that SQL reads. Rows that packages of schema version 3 or earlier wrote have them only in their
 * metadata, and so does an id that a text column cannot hold. The metadata also has the user's headers, whose names can be
 * those of fields, so every test on its text belongs here.
 */
import type { StoredMessage } from '@litebus/core'
import { storedId } from '../../sql/stored-message.ts'
import { indexedId, mentions, type MetadataId } from './search-indexes.ts'

const idColumns: Readonly<Record<MetadataId, string>> = {
  correlationId: 'correlation_id',
  causationId: 'causation_id',
  sourceId: 'source_id',
}

/** The group of a message row. The default group is the empty string. */
export function groupOf(row: string): string {
  return `coalesce(${row}.group_name,
    case when starts_with(${row}.metadata, '{"group":"') then split_part(${row}.metadata, '"', 4) else '' end)`
}

/** A regular expression for the member `headers`. The schema must have no backslash, so a tilde stands for it. */
const headersPattern = `replace('"headers":[{]("([^"~~]|~~.)*"|[^"}])*[}]', '~', chr(92))`

/** The JSON text of a row without its headers. It is not parsed, since JSON types reject some header values. */
export function fieldsOf(row: string, column = 'metadata'): string {
  return `regexp_replace(${row}.${column}, ${headersPattern}, '')`
}

/** Whether a field of a row begins with `text`, which is SQL for a quoted name, a colon, and any part of the value. */
export function hasFieldText(row: string, text: string, column = 'metadata'): string {
  return `(case when strpos(${row}.${column}, ${text}) > 0 then strpos(${fieldsOf(row, column)}, ${text}) > 0 else false end)`
}

/** Whether a message row has a field. */
export function hasField(row: string, field: keyof StoredMessage): string {
  return hasFieldText(row, `'"${field}":'`)
}

/** Whether a message row has the business key of a saga as its ordering key. No header matches, since their values are strings. */
export function hasSagaKey(row: string): string {
  return `(strpos(coalesce(${row}.metadata, ''), '"hasSagaKey":true') > 0)`
}

/** True for a message row that has any id of this kind. */
export function hasAnyId(row: string, field: MetadataId): string {
  return `(${row}.${idColumns[field]} is not null or ${hasField(row, field)})`
}

/** Compares the first 100 characters of an id with `prefix`, by the search index. */
export function hasIdPrefix(row: string, field: MetadataId, prefix: string): string {
  const metadata = `${row}.metadata`
  return `${mentions(metadata, field)} and ${indexedId(metadata, field)} = ${prefix} and ${hasAnyId(row, field)}`
}

/** True for a message row with this id. `bind` adds a text parameter, and returns its placeholder. */
export function hasId(
  row: string,
  field: MetadataId,
  id: string,
  bind: (text: string | null) => string,
): string {
  const member = bind(`"${field}":${JSON.stringify(id)}`)
  return `${hasIdPrefix(row, field, indexedId(member, field))}
    and coalesce(${row}.${idColumns[field]} = ${bind(storedId(id))}, ${hasFieldText(row, member)})`
}

/** Whether a rerun has stored a row. */
export function isRerunCopy(row: string): string {
  return hasField(row, 'rerunId')
}
