/* Rules of dependency-cruiser: what the source of a package may import, by the role in its `package.json`. */
const { globSync } = require('node:fs')
const { builtinModules } = require('node:module')
const { dirname, join } = require('node:path')

/** The built-in modules that do no I/O. */
const pure = ['async_hooks', 'buffer', 'crypto', 'events', 'perf_hooks', 'timers', 'timers/promises', 'util']
const role = (uses, builtins = []) => ({ uses, builtins: [...pure, ...builtins] })
const onEngine = ['contracts', 'engine']
/** Its work is I/O, so it may import any built-in module. */
const adapter = { uses: ['contracts'], builtins: builtinModules, hasSdk: true }

/** For each role, the roles and the built-in modules that it may import. With `hasSdk`, it may also import its peers. */
const roles = {
  contracts: {
    uses: [],
    builtins: ['async_hooks', 'crypto', 'events', 'process', 'timers', 'timers/promises', 'util'],
  },
  engine: role(['contracts']),
  axis: role(onEngine),
  settlement: role(onEngine),
  'axis-bridge': role(onEngine),
  // For the temporary file of a redrive.
  operations: role(onEngine, ['fs', 'os', 'path', 'v8']),
  saga: role(onEngine),
  'operations-api': role([...onEngine, 'operations']),
  console: role([...onEngine, 'operations', 'operations-api'], ['http', 'net']),
  'command-line': {
    ...role(
      [
        ...onEngine,
        'composition',
        'console',
        'operations',
        'operations-api',
        'storage-adapter',
        'storage-transport',
        'transport-adapter',
      ],
      ['fs', 'fs/promises', 'module', 'process', 'readline/promises', 'url'],
    ),
    hasSdk: true,
  },
  // For the host and process id in the list of workers, and to serve the events of a job.
  composition: role(
    [...onEngine, 'axis', 'axis-bridge', 'lifecycle', 'storage-adapter'],
    ['http', 'os', 'process', 'stream', 'stream/promises', 'http2'],
  ),
  lifecycle: role(['contracts'], ['diagnostics_channel', 'process']),
  'storage-adapter': adapter,
  'transport-adapter': adapter,
  'telemetry-adapter': adapter,
  'storage-transport': { ...role(['contracts', 'storage-adapter']), hasSdk: true },
  'partitioned-storage': { ...role(['contracts', 'composition', 'storage-adapter']), hasSdk: true },
  'framework-adapter': { ...role([...onEngine, 'composition']), hasSdk: true },
  'test-kit': role(['contracts'], ['assert/strict']),
}

/** The only third-party packages that are installed with ours. An SDK is a peer instead. */
const libraries = {
  '@litebus/core': ['@standard-schema/spec'],
  '@litebus/bus': ['croner'],
  '@litebus/cli': ['amqplib', 'commander', 'jsoncompat', 'kafkajs', 'pg', 'yaml'],
  '@litebus/console': ['chartist', 'preact', 'preact-render-to-string'],
}

const root = join(__dirname, '..')
const packages = globSync('packages/*/package.json', { cwd: root }).map((file) => ({
  ...require(join(root, file)),
  folder: dirname(file),
}))

function rulesOf({ name, folder, litebus, dependencies, peerDependencies, peerDependenciesMeta }) {
  if (!Object.hasOwn(roles, litebus?.role)) {
    const known = Object.keys(roles).join(', ')
    throw new Error(`expected "litebus.role" of ${name} to be one of ${known}, found ${litebus?.role}`)
  }
  const { uses, builtins, hasSdk } = roles[litebus.role]
  const peers = Object.keys({ ...peerDependencies, ...peerDependenciesMeta })
  const declared = [...Object.keys(dependencies ?? {}), ...peers]
  const ours = packages.filter((one) => declared.includes(one.name) && uses.includes(one.litebus?.role))
  const others = [...(libraries[name] ?? []), ...(hasSdk ? peers : [])].filter((one) =>
    declared.includes(one),
  )
  return {
    name: `role-${litebus.role}`,
    comment: `Declare the dependency in ${folder}/package.json, and allow it in scripts/package-roles.cjs.`,
    severity: 'error',
    from: { path: `^${folder}/src/` },
    to: {
      pathNot: [
        `^${folder}/src/`,
        ...ours.map((one) => `^${one.folder}/src/`),
        ...others.map((one) => `/node_modules/${one}/`),
        ...builtins.map((one) => `^(node:)?${one}$`),
      ],
    },
  }
}

exports.packageRules = packages.map(rulesOf)
