const variable = 'LITEBUS_WORKER'

/** Encodes the settings of a worker as its environment. */
export function workerEnvironment(settings: object): NodeJS.ProcessEnv {
  return { PATH: process.env['PATH'], [variable]: JSON.stringify(settings) }
}

/** Reads the settings of this worker, as the type that was encoded. */
export function workerSettings(): unknown {
  return JSON.parse(process.env[variable] ?? '{}')
}
