/** What a request selects, in words for the audit. The value of a payload field is left out. */
export function subjectOf(request: object): string {
  return Object.entries(request)
    .filter(([name, value]) => value !== undefined && !['action', 'axis', 'body', 'id', 'ids'].includes(name))
    .map(
      ([name, value]) =>
        `${name} ${JSON.stringify(name === 'payload' ? (value as { field: string }).field : value)}`,
    )
    .join(', ')
}
