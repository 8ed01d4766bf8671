import type { HeldMessage } from './held-message.ts'

/** Queues FIFO messages by message group: one per group is in flight, and the rest wait for it. */
export interface GroupLines {
  /** Adds a message; true if it is first in its group and can be delivered. */
  enter(held: HeldMessage): boolean
  /** Removes a group's first message after its deletion, and returns the next one. */
  next(held: HeldMessage): HeldMessage | undefined
  /** Removes and returns the messages waiting behind this one, in order. */
  takeBehind(held: HeldMessage): readonly HeldMessage[]
  /** Removes a message and those still waiting behind it, and returns the latter. */
  leave(held: HeldMessage): readonly HeldMessage[]
}

/** Creates empty group queues. */
export function createGroupLines(): GroupLines {
  const lines = new Map<string, HeldMessage[]>()
  const lineOf = ({ group }: HeldMessage): HeldMessage[] =>
    (group === undefined ? undefined : lines.get(group)) ?? []
  const takeBehind = (held: HeldMessage): readonly HeldMessage[] => {
    const line = lineOf(held)
    return line[0] === held ? line.splice(1) : []
  }
  const leave = (held: HeldMessage): readonly HeldMessage[] => {
    const behind = takeBehind(held)
    if (held.group !== undefined && lineOf(held)[0] === held) lines.delete(held.group)
    return behind
  }
  return {
    enter(held) {
      if (held.group === undefined) return true
      const line = lines.get(held.group) ?? []
      lines.set(held.group, line)
      return line.push(held) === 1
    },
    next(held) {
      const line = lineOf(held)
      if (line[0] !== held) return undefined
      line.shift()
      if (line.length === 0 && held.group !== undefined) lines.delete(held.group)
      return line[0]
    },
    takeBehind,
    leave,
  }
}
