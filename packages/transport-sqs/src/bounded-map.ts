/** Caps a cache: a service with a reply queue per caller has many queues, and uses most of them only once. */
const mostEntries = 1000

/** Sets an entry, and forgets the oldest one beyond a thousand. */
export function setBounded<Value>(entries: Map<string, Value>, key: string, value: Value): void {
  entries.delete(key)
  entries.set(key, value)
  if (entries.size <= mostEntries) return
  const [oldest] = entries.keys()
  if (oldest !== undefined) entries.delete(oldest)
}
