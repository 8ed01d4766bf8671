import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { cacheFolder } from './cache-folder.ts'
import { findProgram } from './find-program.ts'
import { runCommand } from './run-command.ts'

/** A server that can be started: a Java program and its class path. */
export interface JavaDistribution {
  readonly java: string
  readonly classPath: string
}

/** Group, name and version. */
export type MavenArtifact = readonly [group: string, artifact: string, version: string]

/** The programs that are needed; `undefined` where one of them is missing. */
export function findJavaPrograms(): { readonly java: string; readonly maven: string } | undefined {
  const java = findProgram('java')
  const maven = findProgram('mvn')
  return java === undefined || maven === undefined ? undefined : { java, maven }
}

/** Fetches jars with all that they need once from where Maven is set up to fetch; `name` names their place in the cache. */
export async function mavenJars(
  name: string,
  artifacts: readonly MavenArtifact[],
): Promise<JavaDistribution> {
  const programs = findJavaPrograms()
  if (programs === undefined)
    throw new Error('expected java and mvn in PATH, found not both: install Java 25 and Maven 3.10')
  const cache = cacheFolder()
  const jars = join(cache, name)
  if (!existsSync(jars)) await fetchJars({ maven: programs.maven, cache, target: jars }, artifacts)
  return { java: programs.java, classPath: join(jars, '*') }
}

/* Under a name of its own first: two runs may fetch at once, and one that dies must not leave half of them. */
async function fetchJars(
  { maven, cache, target }: { readonly maven: string; readonly cache: string; readonly target: string },
  artifacts: readonly MavenArtifact[],
): Promise<void> {
  await mkdir(cache, { recursive: true })
  const folder = await mkdtemp(join(cache, 'fetching-'))
  try {
    await writeFile(join(folder, 'pom.xml'), projectFile(artifacts))
    const goal = 'org.apache.maven.plugins:maven-dependency-plugin:copy-dependencies'
    const output = `-DoutputDirectory=${join(folder, 'jars')}`
    await runCommand(
      maven,
      ['-B', '-q', '-f', join(folder, 'pom.xml'), goal, output, '-DincludeScope=runtime'],
      {
        cwd: folder,
        timeoutMs: 300_000,
      },
    )
    if (!existsSync(target)) await rename(join(folder, 'jars'), target)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

function projectFile(artifacts: readonly MavenArtifact[]): string {
  const dependencies = artifacts.map(
    ([group, artifact, of]) =>
      `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${of}</version></dependency>`,
  )
  return (
    '<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>' +
    '<groupId>litebus</groupId><artifactId>tests</artifactId><version>1</version>' +
    `<dependencies>${dependencies.join('')}</dependencies></project>`
  )
}
