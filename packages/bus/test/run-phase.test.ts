import { expect, test } from '@jest/globals'
import { RunEnd } from '../src/features/workflows/engine/run-end.ts'
import {
  isOpen,
  isOver,
  nextPhase,
  type Phase,
  type RunEvent,
} from '../src/features/workflows/engine/run-phase.ts'

const end = RunEnd.postponed(0)
const events = {
  returns: { type: 'functionEnded', outcome: { end, cause: 'succeeded' }, lingers: true },
  throws: { type: 'functionEnded', outcome: { end, cause: 'failed' }, lingers: true },
  retries: { type: 'functionEnded', outcome: { end, cause: 'failed' }, lingers: false },
  calls: { type: 'called' },
  stop: { type: 'interrupted', end },
  change: { type: 'branchesStopped' },
  wait: { type: 'waiting', end },
  idle: { type: 'idle' },
} satisfies Record<string, RunEvent>

const after = (names: string) =>
  names.split(' ').reduce<Phase>((phase, name) => nextPhase(phase, events[name as keyof typeof events]), {
    name: 'running',
  })

test.each([
  ['calls', 'running', undefined],
  ['idle', 'running', undefined],
  ['change', 'running', undefined],
  // Other branches go on after the function's end, unless it has asked for another attempt.
  ['returns', 'lingering', 'succeeded'],
  ['throws calls', 'lingering', 'failed'],
  ['retries', 'ending', 'failed'],
  ['returns idle', 'ended', 'succeeded'],
  ['throws idle', 'ended', 'failed'],
  // A branch that has to wait, or is interrupted, needs another run, so the function's outcome does not count yet.
  ['returns wait', 'ended', 'waiting'],
  ['throws wait', 'ended', 'waiting'],
  ['returns stop', 'ending', 'interrupted'],
  ['throws change', 'ending', 'failed'],
  // The first reason to end stands.
  ['stop returns', 'ending', 'interrupted'],
  ['stop wait', 'ending', 'interrupted'],
  ['stop throws idle', 'ended', 'interrupted'],
  ['retries stop idle', 'ended', 'failed'],
  ['returns idle stop wait', 'ended', 'succeeded'],
  // A function that continues after its suspension changes nothing.
  ['wait', 'suspended', 'waiting'],
  ['wait idle stop', 'suspended', 'waiting'],
  ['wait calls', 'ended', 'waiting'],
  ['wait returns', 'ended', 'waiting'],
])('after "%s", a run is %s, with the cause %s', (names, name, cause) => {
  const phase = after(names)
  expect([phase.name, phase.outcome?.cause]).toEqual([name, cause])
  expect([isOpen(phase), isOver(phase)]).toEqual([
    ['running', 'lingering'].includes(name),
    ['suspended', 'ended'].includes(name),
  ])
})
