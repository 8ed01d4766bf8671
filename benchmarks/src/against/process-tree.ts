import { readdirSync, readFileSync } from 'node:fs'

/** Processes that this one has started, with all their descendants. Reads `/proc`, so it needs Linux. */
export interface ProcessTree {
  /** Stops them all, also those that were started since the last call. */
  suspend(): void
  /** Lets them go on. */
  resume(): void
}

/** Signals do not reach a tree by its process group: each backend of PostgreSQL has a group of its own. */
export function processTree(roots: readonly number[]): ProcessTree {
  const members = new Set(roots)
  let seen = new Set<number>()
  const refresh = (): void => {
    const running = new Set(readdirSync('/proc').map(Number).filter(Number.isInteger))
    for (const pid of members) if (!running.has(pid)) members.delete(pid)
    const parents = new Map([...running].filter((pid) => !seen.has(pid)).map((pid) => [pid, parentOf(pid)]))
    // The iteration includes what is added during it.
    for (const member of members) for (const [pid, parent] of parents) if (parent === member) members.add(pid)
    seen = running
  }
  return {
    suspend() {
      refresh()
      for (const pid of members) signal(pid, 'SIGSTOP')
    },
    resume() {
      for (const pid of members) signal(pid, 'SIGCONT')
    },
  }
}

function parentOf(pid: number): number | undefined {
  try {
    return Number(/^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${String(pid)}/status`, 'utf8'))?.[1])
  } catch {
    // It has ended.
    return undefined
  }
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}
