/* Ends a run of Jest with the command that repeats each failure, and with the line `N passed, N failed`. */
import { writeFileSync } from 'node:fs'
import { relative } from 'node:path'
import { suite } from './suites.js'

const quoted = (text) => `'${text.replaceAll("'", `'\\''`)}'`

function commandOf(project, file, title) {
  const settings = ['LITEBUS_SUITE', 'LITEBUS_LONG', 'LITEBUS_SEED']
    .filter((name) => process.env[name])
    .map((name) => `${name}=${process.env[name]}`)
  const only =
    title === undefined ? [] : ['-t', quoted(`^${title.replaceAll(/[\\^$.*+?()[\]{}|]/gu, '\\$&')}$`)]
  const jest = `npx pnpm@12 jest ${file} --selectProjects ${project}`
  return [...settings, ...(suite.hasTools ? ['.ci/tools'] : []), jest, ...only].join(' ')
}

function commandsOf({ displayName, testFilePath, testExecError, testResults }) {
  const path = relative('.', testFilePath)
  if (testExecError) return [commandOf(displayName.name, path)]
  return testResults
    .filter(({ status }) => status === 'failed')
    .map(({ ancestorTitles, title }) => {
      // In a group of `groups.js`, the outermost block names the file.
      const [file, ...blocks] = path.endsWith('.test.ts') ? [path, ...ancestorTitles] : ancestorTitles
      return commandOf(displayName.name, file, [...blocks, title].join(' '))
    })
}

/** Writes the times by which `sequencer.js` orders the files. */
function recordTimes({ testResults }) {
  const times = testResults
    .filter(({ testFilePath, perfStats }) => testFilePath.endsWith('.test.ts') && perfStats.runtime >= 5000)
    .map(({ testFilePath, perfStats }) => [relative('.', testFilePath), Math.round(perfStats.runtime / 1000)])
    .toSorted(([one], [other]) => one.localeCompare(other))
  writeFileSync(
    new URL('seconds.json', import.meta.url),
    `${JSON.stringify(Object.fromEntries(times), undefined, 2)}\n`,
  )
}

export default function summarize(results) {
  if (process.env.LITEBUS_RECORD_TIMES === '1') recordTimes(results)
  const commands = results.testResults.flatMap(commandsOf)
  const list = commands.length === 0 ? '' : `\nTo repeat a failure:\n${commands.join('\n')}\n`
  process.stderr.write(`${list}\n${results.numPassedTests} passed, ${commands.length} failed\n`)
  return results
}
