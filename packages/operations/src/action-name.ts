/** What an entry of the audit stands for. Reruns and signals are stored as `runNow`. */
function nameOfAction<Name extends string>(entry: { readonly action: Name }): Name | 'rerun' | 'signal' {
  if ('signal' in entry) return 'signal'
  return 'rerunId' in entry ? 'rerun' : entry.action
}

/** Like `nameOfAction`, and also names an operator's send. */
export function nameOfEntry<Name extends string>(entry: {
  readonly action: Name
}): Name | 'rerun' | 'signal' | 'send' {
  return 'sentContract' in entry ? 'send' : nameOfAction(entry)
}
