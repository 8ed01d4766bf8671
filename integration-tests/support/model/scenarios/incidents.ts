import type { Incident } from '../history.ts'
import { on, type Scenario } from './scenario.ts'

function scenarioOf(incident: Incident, name: string, judges: Scenario['judges']): Scenario {
  const services = [2, 1].map((instances) => ({ instances, handlers: [], visits: 'handled' as const }))
  const keys = incident === 'lostKey' && { keys: 1 }
  return { name, judges, history: { broker: 'queues', services, commands: [{ on, incident }], ...keys } }
}

export const incidents = [
  scenarioOf('replay', 'a replay under live traffic reaches one receiver', ['replays']),
  scenarioOf('erasure', 'an erasure finds follow-ups after it has cut their links', ['erasures', 'timerIds']),
  scenarioOf('lostKey', 'a lost key stops only its tenant', ['lostKeys']),
  scenarioOf('restore', 'a restored service repeats its ids', ['restores']),
  scenarioOf('rerun', 'a rerun repeats its selection once, and its sends only as new', ['reruns']),
  scenarioOf('flood', 'a paused contract holds only its messages and their keys', ['contractPauses']),
]
