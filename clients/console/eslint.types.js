import { readFileSync } from 'node:fs'
import typescript from 'typescript'
import { parser } from 'typescript-eslint'

// The usual ways to give a linter types build a new program for each component, which takes minutes. Here all
// sources are one program. A component is its script there, as vue-eslint-parser cuts it out.
const components = [{ extension: '.vue', isMixedContent: true, scriptKind: typescript.ScriptKind.Deferred }]
const path = import.meta.dirname + '/tsconfig.json'
const { config } = typescript.readConfigFile(path, typescript.sys.readFile)
const { fileNames, options } = typescript.parseJsonConfigFileContent(
  config,
  typescript.sys,
  import.meta.dirname,
  { allowNonTsExtensions: true },
  path,
  undefined,
  components,
)
const host = typescript.createCompilerHost(options, true)
const { getSourceFile } = host
host.getSourceFile = (name, version, ...rest) =>
  name.endsWith('.vue') ? typescript.createSourceFile(name, scriptOf(name), version, true, typescript.ScriptKind.TS) : getSourceFile(name, version, ...rest)
const program = typescript.createProgram(fileNames, options, host)

/** Gives a component's script. Its type parameters become types, as vue-eslint-parser makes them. */
function scriptOf(component) {
  const [, tag, script] = /<script([^>]*)>([^]*?)<\/script>/.exec(readFileSync(component, 'utf8'))
  const parameter = /generic="(\w+)(?: extends([^"]*))?"/.exec(tag)
  return parameter ? `type ${parameter[1]} = ${parameter[2] ?? 'unknown'};\n${script}` : script
}

/** A parser that knows the types of whole files and scripts. An expression in a template has none. */
export const typed = {
  meta: { name: 'typed' }, // ESLint's cache needs a name for each parser
  parseForESLint(code, settings) {
    const whole = program.getSourceFile(settings.filePath)?.text === code
    return parser.parseForESLint(code, { ...settings, programs: whole ? [program] : undefined })
  },
}
