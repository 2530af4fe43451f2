// Finds syntax and APIs in the built scripts that the oldest supported browsers lack.
import { transformSync } from 'esbuild'
import ts from 'typescript'
import { target } from '../../build/browsers'
import type { Finding } from './features'
import { childrenOf, isMissing, remembered } from './features'
import { globalFeature, isOurs, mayBeMissing, memberFeature, membersNamed } from './members'
import { patternFeatures } from './pattern'
import { checkStyle } from './style'

/** The syntax is too new if esbuild has to rewrite it for the oldest browsers. pattern.ts checks regexps. */
function checkSyntax(file: string, text: string): Finding[] {
  // esbuild would rewrite every "?." for one rare fault of Chromium 86, with spread arguments after it.
  const supported = { 'regexp-unicode-property-escapes': true, 'regexp-lookbehind-assertions': true, 'optional-chain': true }
  const linesFor = (browsers: string[]) => transformSync(text, { target: browsers, supported }).code.split('\n')
  const rewritten = new Set(linesFor(target))
  const line = linesFor(['esnext']).find((l) => !rewritten.has(l))
  return line === undefined ? [] : [{ file, feature: 'syntax', where: line.trim().slice(0, 100) }]
}

function walk(node: ts.Node, visit: (n: ts.Node) => void): void {
  visit(node)
  ts.forEachChild(node, (n) => walk(n, visit))
}

const nameOf = (n: ts.Node): string => (ts.isPropertyAccessExpression(n) ? n.name.text : ts.isIdentifier(n) ? n.text : '')
const isCalled = (n: ts.Node): boolean => ts.isCallExpression(n.parent) && n.parent.expression === n

/** Whether the code only tests that an expression exists (feature detection), or assigns to it. */
function isTested(n: ts.Node): boolean {
  const p = n.parent
  if (ts.isOptionalChain(p)) return p.expression === n && 'questionDotToken' in p && !!p.questionDotToken
  if (ts.isConditionalExpression(p)) return p.condition === n
  if (ts.isPrefixUnaryExpression(p)) return p.operator === ts.SyntaxKind.ExclamationToken
  if (ts.isParenthesizedExpression(p)) return isTested(p)
  if (ts.isBinaryExpression(p)) {
    const operator = p.operatorToken.getText()
    // The build writes "a.b?.()" as "(_a = a.b) == null || …".
    return p.left === n ? ['&&', '||', '??', '=', '==', '!='].includes(operator) : ['=', '&&', '||'].includes(operator) && isTested(p)
  }
  return ts.isTypeOfExpression(p) || ts.isIfStatement(p)
}

/** The names whose existence a declaration tests. The declaration is allowed to use them. */
function testedNames(declaration: ts.Node): Set<string> {
  const names = new Set<string>()
  walk(declaration, (n) => {
    if (ts.isBinaryExpression(n) && n.operatorToken.kind === ts.SyntaxKind.InKeyword && ts.isStringLiteral(n.left)) {
      names.add(n.left.text)
    }
    if (mayBeMissing(nameOf(n)) && !isLabel(n) && isTested(n)) names.add(nameOf(n))
  })
  return names
}

/** Whether an identifier names a property or a declaration, instead of reading a variable. */
const isLabel = (n: ts.Node): boolean => !ts.isShorthandPropertyAssignment(n.parent)
  && ['name', 'propertyName', 'label'].some((key) => Reflect.get(n.parent, key) === n)

/** A string's text. A template's placeholders become the letter x. */
function textOf(n: ts.Node | undefined): string | undefined {
  if (n && ts.isTemplateExpression(n)) return n.head.text + n.templateSpans.map((s) => `x${s.literal.text}`).join('')
  return n && ts.isStringLiteralLike(n) ? n.text : undefined
}

/** The page of an export is one function that calls itself. Its declarations are checked one by one, like a module's. */
function statementsOf({ fileName, statements }: ts.SourceFile): readonly ts.Statement[] {
  const [only] = statements
  if (!fileName.endsWith('viewer.js')) return statements
  if (!ts.isExpressionStatement(only) || !ts.isCallExpression(only.expression)) return statements
  const called = only.expression.expression
  const wrapper = ts.isParenthesizedExpression(called) ? called.expression : called
  return ts.isFunctionExpression(wrapper) ? wrapper.body.statements : statements
}

/** The browser's functions of a name for which MDN lists single options. */
const functionsWithOptions = remembered((name) => [`api.${name}`, ...membersNamed(name)]
  .flatMap((f) => [f, `${f}.options_parameter`])
  .filter((f) => childrenOf(f).some((k) => /^options_.+_parameter$/.test(k))))

class Scripts {
  private checker: ts.TypeChecker
  /** The names of the pages' own methods. A call on an object of unknown type is taken for one of these. */
  private ownMethods = new Set<string>()

  constructor(program: ts.Program, private sources: ts.SourceFile[]) {
    this.checker = program.getTypeChecker()
    // Vue has methods with the names of the newest methods of arrays, which only pass the call on.
    for (const source of sources.filter((s) => !/(libraries|viewer)\.js$/.test(s.fileName))) {
      walk(source, (n) => {
        const isMember = ts.isMethodDeclaration(n) || ts.isShorthandPropertyAssignment(n) || ts.isPropertyAssignment(n)
        if (!isMember || !mayBeMissing(nameOf(n.name))) return
        if (this.checker.getTypeAtLocation(n).getCallSignatures().length) this.ownMethods.add(nameOf(n.name))
      })
    }
  }

  check(): Finding[] {
    return this.sources.flatMap((source) => statementsOf(source)
      .flatMap((s): readonly ts.Node[] => (ts.isVariableStatement(s) ? s.declarationList.declarations : [s]))
      .flatMap((declaration) => this.checkDeclaration(source.fileName.slice(1), declaration)))
  }

  private checkDeclaration(file: string, declaration: ts.Node): Finding[] {
    // The bundler numbers names that several modules use, and `$` is one of its digits.
    const name = ts.getNameOfDeclaration(declaration as ts.Declaration)?.getText()
    const where = name?.replace(/\$[\w$]+$/, '') ?? 'top level'
    const tested = testedNames(declaration)
    const used: string[] = []
    const found: Finding[] = []
    walk(declaration, (n) => {
      if (mayBeMissing(nameOf(n)) && !tested.has(nameOf(n)) && !isLabel(n)) used.push(this.featureOf(n) ?? '')
      if (ts.isRegularExpressionLiteral(n)) {
        const end = n.text.lastIndexOf('/')
        used.push(...patternFeatures(n.text.slice(1, end), n.text.slice(end + 1)))
      }
      if (ts.isCallExpression(n) || ts.isNewExpression(n)) used.push(...this.argumentFeatures(n))
      // The phone's page carries its style sheets as strings.
      if (/^[^{]+\{[\w-]+:.{200,}\}\s*$/s.test(textOf(n) ?? '')) found.push(...checkStyle(file, textOf(n)!))
    })
    return [...found, ...used.filter((f) => isMissing(f)).map((feature) => ({ file, feature, where }))]
  }

  /** The MDN feature that n uses, if any. */
  private featureOf(n: ts.Node): string | null | undefined {
    if (!ts.isPropertyAccessExpression(n)) {
      return isOurs(this.checker.getSymbolAtLocation(n)) ? null : globalFeature(nameOf(n))
    }
    const feature = memberFeature(this.checker, n)
    if (feature !== undefined || !isCalled(n) || this.ownMethods.has(n.name.text)) return feature
    // The type is unknown, so report the call only if every method of that name is missing in some browser.
    const named = membersNamed(n.name.text)
    return named.every((f) => isMissing(f)) ? named[0] : null
  }

  /** The features in a call's arguments: patterns, selectors, elements and options. */
  private argumentFeatures(call: ts.CallExpression | ts.NewExpression): string[] {
    const name = nameOf(call.expression)
    const [first, second] = [textOf(call.arguments?.[0]), textOf(call.arguments?.[1])]
    if (first && name === 'RegExp') return patternFeatures(first, second ?? '')
    if (first && /^(querySelector(All)?|closest|matches)$/.test(name)) {
      return checkStyle('', first, 'selectorList').map((f) => f.feature)
    }
    if (first && /^create(Element|ElementBlock|BaseVNode)$/.test(name)) return [`html.elements.${first}`]
    return functionsWithOptions(name).flatMap((f) => this.optionFeatures(f, call))
  }

  private optionFeatures(feature: string, call: ts.CallExpression | ts.NewExpression): string[] {
    const options = call.arguments?.flatMap((a) => this.checker.getTypeAtLocation(a).getProperties().filter(isOurs)) ?? []
    return options.flatMap(({ name, valueDeclaration: d }) => {
      const option = `${feature}.options_${name}_parameter`
      return [option, `${option}.${textOf(d && ts.isPropertyAssignment(d) ? d.initializer : undefined)}`]
    })
  }
}

/** Vite puts an inline worker into the page's script as a string. */
function inlineWorkers(file: string, text: string): [string, string][] {
  if (!text.includes('jsContent')) return []
  const workers: [string, string][] = []
  walk(ts.createSourceFile(file, text, ts.ScriptTarget.Latest), (n) => {
    if (!ts.isVariableDeclaration(n) || !nameOf(n.name).startsWith('jsContent')) return
    workers.push([`${file}.${workers.length}.worker.js`, textOf(n.initializer) ?? ''])
  })
  return workers
}

/** Checks scripts, given by their paths. TypeScript finds out what kind of object a member is read from. */
export function checkScripts(files: Map<string, string>): Finding[] {
  const texts = new Map([...files].flatMap(([file, text]) => [[file, text], ...inlineWorkers(file, text)]))
  const options: ts.CompilerOptions = {
    allowJs: true, noEmit: true, types: [], target: ts.ScriptTarget.ESNext, module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler, moduleDetection: ts.ModuleDetectionKind.Force,
  }
  const host = ts.createCompilerHost(options, true)
  host.readFile = (path) => texts.get(path.slice(1)) ?? ts.sys.readFile(path)
  host.fileExists = (path) => texts.has(path.slice(1))
  host.directoryExists = () => true
  const paths = [...texts.keys()].map((file) => `/${file}`)
  const program = ts.createProgram(paths, options, host)
  const scripts = new Scripts(program, paths.map((path) => program.getSourceFile(path)!))
  return [...[...texts].flatMap(([file, text]) => checkSyntax(file, text)), ...scripts.check()]
}
