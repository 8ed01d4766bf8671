import { spawn } from 'node:child_process'
import { rm } from 'node:fs/promises'
import type { Stage, StageResult } from './stage.ts'
import { readJestResults } from './jest-results.ts'

export type Print = (text: string) => void

/** Starts stages in their order, all of them even if one fails, and prints their output as it arrives. */
export async function runStages(stages: readonly Stage[], print: Print): Promise<readonly StageResult[]> {
  const results: StageResult[] = []
  const running: Promise<void>[] = []
  const run = async (stage: Stage): Promise<void> => {
    const broken = (stage.needs ?? []).filter((need) =>
      results.some(({ name, failed }) => name === need && failed > 0),
    )
    results.push(broken.length > 0 ? unrun(stage, broken) : await runStage(stage, print))
  }
  for (const stage of stages) {
    if (stage.inBackground === true) running.push(run(stage))
    else await run(stage)
  }
  await Promise.all(running)
  return results
}

function unrun({ name }: Stage, broken: readonly string[]): StageResult {
  return {
    name,
    seconds: 0,
    passed: 0,
    failed: 1,
    output: `NOT RUN: ${name}: needs ${broken.join(', ')}\n`,
  }
}

async function runStage(stage: Stage, print: Print): Promise<StageResult> {
  print(`--- ${stage.name}\n`)
  // The results of an earlier run must not count for this one.
  if (stage.jestResults !== undefined) await rm(stage.jestResults, { force: true })
  const started = performance.now()
  const { succeeded, output } = await execute(stage, print)
  const seconds = (performance.now() - started) / 1000
  const counts =
    stage.jestResults === undefined
      ? { passed: succeeded ? 1 : 0, failed: succeeded ? 0 : 1 }
      : await readJestResults(stage.jestResults, succeeded)
  return { name: stage.name, seconds, output, ...counts }
}

interface Execution {
  readonly succeeded: boolean
  readonly output: string
}

/* `close` and not `exit`: the output is whole only then. A program that cannot be started is a failed stage. */
function execute({ command, args, environment }: Stage, print: Print): Promise<Execution> {
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      env: { ...process.env, ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    let output = ''
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output += text
        print(text)
      })
    }
    child.once('error', (error) => {
      resolve({
        succeeded: false,
        output: `NOT RUN: expected to start ${command}, found: ${error.message}\n`,
      })
    })
    child.once('close', (code) => {
      resolve({ succeeded: code === 0, output })
    })
  })
}
