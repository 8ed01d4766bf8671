/** What an entry of the audit stands for. Reruns and signals are stored as `runNow`, and an operator's send as a redrive. */
export function nameOfEntry<Name extends string>(entry: {
  readonly action: Name
}): Name | 'rerun' | 'signal' | 'send' {
  if ('sentContract' in entry) return 'send'
  if ('signal' in entry) return 'signal'
  return 'rerunId' in entry ? 'rerun' : entry.action
}
