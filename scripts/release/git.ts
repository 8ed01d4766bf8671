import { execFileSync, spawnSync } from 'node:child_process'

/** What a git command prints. Throws if it fails. */
export function git(root: string, ...args: readonly string[]): string {
  return execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim()
}

/** The files that `git add --all` would commit: with new ones, and without deleted or ignored ones. */
export function workingFiles(root: string): readonly string[] {
  const list = (...flags: readonly string[]): string[] => git(root, 'ls-files', '-z', ...flags).split('\0')
  const deleted = new Set(list('--deleted'))
  return list('--cached', '--others', '--exclude-standard', '--deduplicate').filter(
    (file) => file !== '' && !deleted.has(file),
  )
}

/** The web address of the remote `origin`, without credentials; undefined if there is none, or if it is a path. */
export function repositoryUrl(root: string): string | undefined {
  const { status, stdout } = spawnSync('git', ['remote', 'get-url', 'origin'], {
    cwd: root,
    encoding: 'utf8',
  })
  if (status !== 0) return undefined
  const remote = URL.parse(stdout.trim().replace(/^[\w.-]+@([\w.-]+):/, 'ssh://$1/'))
  if (remote === null || remote.hostname === '') return undefined
  const origin = remote.protocol.startsWith('http') ? remote.origin : `https://${remote.hostname}`
  return origin + remote.pathname.replace(/(?:\.git)?\/?$/, '')
}
