const maxNameBytes = 63

/**
 * SQL that appends a mark to the `application_name` of a client until its transaction ends. Other sessions can read it, also
 * behind a pooler. A lock would need a query, after which the application could no longer set its isolation level.
 */
export function setMark(client: object, mark: string): string {
  const { connectionParameters } = client as {
    readonly connectionParameters?: { application_name?: unknown }
  }
  const given = connectionParameters?.application_name
  const name = typeof given === 'string' ? `${given.slice(0, maxNameBytes - mark.length - 1)} ${mark}` : mark
  // `SET` takes no parameters.
  return `set local application_name = '${name.replaceAll(/[^ -~]|['\\]/gu, '_')}'`
}
