import { dashed, stateNames } from './selection/fields.ts'

/** Each entry of the audit has these in fields of its own, or must not have them. */
const unnamed: readonly string[] = ['action', 'axis', 'body', 'id', 'ids']

/** What a request selects, in words for the audit. The value of a payload field is left out. */
export function subjectOf(request: object): string {
  return Object.entries(request)
    .filter(([name, value]) => value !== undefined && !unnamed.includes(name))
    .map(([name, value]: [string, unknown]) => {
      const values = [name === 'payload' ? (value as { field: string }).field : value].flat()
      const label = dashed(name).replaceAll('-', ' ')
      return `${label} ${values.map((one) => wordOf(name, one)).join(' and ') || 'none'}`
    })
    .join(', ')
}

function wordOf(name: string, value: unknown): string {
  if (name === 'state') return stateNames[value as keyof typeof stateNames]
  return name === 'tenant' && value === '' ? 'none' : JSON.stringify(value)
}
