import { join } from 'node:path'
import { Application, Converter, ReflectionKind, type TypeDocOptions } from 'typedoc'
import type { PluginOptions } from 'typedoc-plugin-markdown'
import { entryPoints } from './entry-points.ts'
import { pages, site } from './folders.ts'

const options: TypeDocOptions & PluginOptions = {
  name: 'API reference',
  plugin: ['typedoc-plugin-markdown'],
  entryPoints: entryPoints.map(({ file }) => file),
  tsconfig: join(site, 'tsconfig.api.json'),
  out: join(pages, 'api'),
  router: 'module',
  entryFileName: 'index',
  excludeScopesInPaths: true,
  readme: 'none',
  logLevel: 'Warn',
  skipErrorChecking: true,
  disableSources: true,
  excludeExternals: true,
  excludeInternal: true,
  groupOrder: ['Functions', 'Classes', 'Interfaces', '*'],
  hidePageHeader: true,
  hideBreadcrumbs: true,
  sanitizeComments: true,
  // TypeDoc and VitePress number equal names differently, so links use anchors that TypeDoc writes.
  useHTMLAnchors: true,
  anchorPrefix: 'api-',
  expandParameters: true,
  parametersFormat: 'table',
  interfacePropertiesFormat: 'table',
  classPropertiesFormat: 'table',
  typeAliasPropertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: { hideModifiers: true, hideInherited: true, hideOverrides: true },
}

/** Writes one page for each public module, from its types and doc comments. */
export async function writeApiReference(): Promise<void> {
  const typedoc = await Application.bootstrapWithPlugins(options)
  typedoc.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, declaration) => {
    if (!declaration.kindOf(ReflectionKind.Module)) return
    const source = context.getSymbolFromReflection(declaration)?.valueDeclaration?.getSourceFile().fileName
    declaration.name = entryPoints.find(({ file }) => file === source)?.name ?? declaration.name
  })
  // The source calls options `given` until it has checked them, which means nothing to a caller.
  typedoc.converter.on(Converter.EVENT_RESOLVE, (_, reflection) => {
    if (
      reflection.isParameter() &&
      reflection.name === 'given' &&
      /^\w+Options\b/.test(String(reflection.type))
    )
      reflection.name = 'options'
  })
  const project = await typedoc.convert()
  if (project !== undefined) await typedoc.generateOutputs(project)
  if (project === undefined || typedoc.logger.hasErrors())
    throw new Error('expected TypeDoc to write the API reference, found the errors above')
}
