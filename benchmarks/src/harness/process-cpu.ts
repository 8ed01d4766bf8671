import { readdirSync } from 'node:fs'
import { statOf, ticksPerSecond } from './process-stat.ts'

/** The running processes that a process has started. */
export function childrenOf(parent: number): number[] {
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => Number(statOf(pid)[3]) === parent)
}

/** The CPU time of processes and of their children, including the children that have ended. */
export function cpuMsOf(pids: readonly number[]): number {
  const ticks = [...pids, ...pids.flatMap(childrenOf)]
    .flatMap((pid) => statOf(pid).slice(13, 17))
    .reduce((sum, field) => sum + Number(field), 0)
  return (ticks * 1000) / ticksPerSecond
}
