/** The first major version of Node.js that is supported; matches `engines` in the manifests. */
const required = 26

/** Describes why a Node.js version is unsupported. Bun and Deno name the version that they imitate, which is not checked. */
export function nodeVersionFault({ node, bun, deno }: Readonly<Record<string, string | undefined>> = {}):
  string | undefined {
  return node === undefined || (bun ?? deno) !== undefined || parseInt(node) >= required
    ? undefined
    : `expected Node.js ${String(required)} or later for the packages of LiteBus, found ${node}: start the service with a newer one`
}

const fault = nodeVersionFault((globalThis as { readonly process?: NodeJS.Process }).process?.versions)
if (fault !== undefined) throw new Error(fault)
