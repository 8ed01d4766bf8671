/** What an entry of the audit stands for. Reruns and signals are stored as `runNow`, which earlier packages can list. */
export function nameOfAction<Name extends string>(entry: {
  readonly action: Name
}): Name | 'rerun' | 'signal' | 'send' {
  if ('sentContract' in entry) return 'send'
  if ('signal' in entry) return 'signal'
  return 'rerunId' in entry ? 'rerun' : entry.action
}
