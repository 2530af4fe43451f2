import ts from 'typescript'
import { childrenOf, entry, isMissing, remembered } from './features'

interface Member { owner: string; feature: string }

/** The members of the browser's interfaces, by name. Missing interfaces are left out: their own use is reported. */
const members = new Map<string, Member[]>()
for (const root of ['api', 'javascript.builtins']) {
  for (const owner of childrenOf(root).filter((o) => !isMissing(`${root}.${o}`))) {
    for (const key of childrenOf(`${root}.${owner}`)) {
      const name = key.replace(/_static$/, '')
      members.set(name, [...members.get(name) ?? [], { owner, feature: `${root}.${owner}.${key}` }])
    }
  }
}

/** The feature that a global name stands for. */
export const globalFeature = (name: string): string | undefined =>
  [`api.${name}`, `javascript.builtins.${name}`, `api.Window.${name}`].find((f) => entry(f))

/** Whether some browser lacks a member of this name. Only then is the slow look-up of the type worthwhile. */
export const mayBeMissing = remembered((name) =>
  !!members.get(name)?.some((m) => isMissing(m.feature)) || isMissing(globalFeature(name) ?? ''))

export const membersNamed = (name: string): string[] => (members.get(name) ?? []).map((m) => m.feature)

/** Whether the scripts declare a symbol themselves. TypeScript's libraries declare the browser's. */
export const isOurs = (s: ts.Symbol | undefined): boolean =>
  !!s?.declarations?.length && s.declarations.every((d) => !d.getSourceFile().isDeclarationFile)

/** The interfaces that TypeScript names otherwise than MDN. */
const mdnNames: Record<string, string> = { ReadonlyArray: 'Array', IteratorObject: 'Iterator', Uint8Array: 'TypedArray' }

function interfacesOf(checker: ts.TypeChecker, type: ts.Type): string[] {
  if (type.isUnionOrIntersection()) return type.types.flatMap((t) => interfacesOf(checker, t))
  const { symbol } = checker.getApparentType(type)
  if (!symbol || isOurs(symbol)) return []
  const declared = checker.getDeclaredTypeOfSymbol(symbol)
  const bases = declared.isClassOrInterface() ? checker.getBaseTypes(declared) : []
  return [symbol.name, mdnNames[symbol.name], ...bases.flatMap((b) => interfacesOf(checker, b))]
}

/** The feature that `object.name` uses: null if it is the scripts' own, undefined if the object's type is unknown. */
export function memberFeature(checker: ts.TypeChecker, access: ts.PropertyAccessExpression): string | null | undefined {
  const { expression: object, name } = access
  const global = ts.isIdentifier(object) && !isOurs(checker.getSymbolAtLocation(object)) ? object.text : ''
  if (['window', 'globalThis', 'self'].includes(global)) return globalFeature(name.text) ?? null
  const named = members.get(name.text) ?? []
  const owners = [global, ...interfacesOf(checker, checker.getTypeAtLocation(object))]
  const member = owners.flatMap((o) => named.filter((m) => m.owner === o))[0]
  return member?.feature ?? (isOurs(checker.getSymbolAtLocation(name)) ? null : undefined)
}
