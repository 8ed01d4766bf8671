/*
 * The fields of a message that SQL reads. Rows that packages of schema version 3 or earlier wrote have them only in their
 * metadata, and so does an id that a text column cannot hold.
 */
import { isStorableText } from '@litebus/core/adapter'
import type { AxisNames } from '../names.ts'
import { membersOf } from './json-members.ts'
import { indexedId, mentions, type MetadataId } from './search-indexes.ts'

const idColumns: Readonly<Record<MetadataId, string>> = {
  correlationId: 'correlation_id',
  causationId: 'causation_id',
  sourceId: 'source_id',
}

/** The value of an id's column. */
export function storedId(id: string | undefined): string | null {
  return id !== undefined && isStorableText(id) ? id : null
}

/** The group of a message row. The default group is the empty string. */
export function groupOf(row: string): string {
  return `coalesce(${row}.group_name,
    case when starts_with(${row}.metadata, '{"group":"') then split_part(${row}.metadata, '"', 4) else '' end)`
}

/** A message row in a query. */
interface MessageRow {
  readonly axis: AxisNames
  readonly alias: string
}

/** True for a message row that has any id of this kind. */
export function hasAnyId(row: MessageRow, field: MetadataId): string {
  return `(${row.alias}.${idColumns[field]} is not null or ${hasMember(row, `'"${field}":"'`, `? '${field}'`)})`
}

/** True for a message row with this id. `bind` adds a text parameter, and returns its placeholder. */
export function hasId(
  row: MessageRow,
  field: MetadataId,
  id: string,
  bind: (text: string | null) => string,
): string {
  const member = bind(`"${field}":${JSON.stringify(id)}`)
  const metadata = `${row.alias}.metadata`
  const inMetadata = hasMember(row, member, `@> jsonb_build_object('${field}', ${bind(JSON.stringify(id))})`)
  return `${mentions(metadata, field)} and ${indexedId(metadata, field)} = ${indexedId(member, field)}
    and coalesce(${row.alias}.${idColumns[field]} = ${bind(storedId(id))}, ${inMetadata})`
}

/**
 * Only metadata that contains the text is parsed, to tell a member from a header of the same name. If it is not valid, the
 * text decides.
 */
function hasMember({ axis, alias }: MessageRow, text: string, test: string): string {
  return `case when strpos(${alias}.metadata, ${text}) > 0
    then coalesce(${membersOf(axis, `${alias}.metadata`)}::jsonb ${test}, true) else false end`
}

/** The metadata of a row before its headers. It is not parsed, since JSON types reject some header values. */
export function fieldsOf(row: string): string {
  return `split_part(coalesce(${row}.metadata, ''), '"headers":{', 1)`
}

/** Whether a rerun has stored a row. */
export function isRerunCopy(row: string): string {
  return `strpos(${fieldsOf(row)}, '"rerunId":') > 0`
}
