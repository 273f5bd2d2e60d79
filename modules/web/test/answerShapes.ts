// Whether a type that the console names comes from the generated `api/answers.ts`.
import { dirname, join } from 'node:path';
import ts from 'typescript';

const GENERATED = 'api/answers.ts';
const DERIVING = /^(?:Pick|Omit|Partial|Required|Extract|Exclude|NonNullable)$/;

export const parsed = (text: string) => ts.createSourceFile('', text, ts.ScriptTarget.Latest, true);

const scriptOf = (file: string, text: string) => (file.endsWith('.svelte') ? [...text.matchAll(/<script[^>]*>(.*?)<\/script>/gs)].map(found => found[1]).join('\n') : text);

/** @param sources by their path below `src` */
export function isGenerated(sources: Map<string, string>, file: string, type: ts.TypeNode): boolean {
  const holds = (part: ts.TypeNode) => isGenerated(sources, file, part);
  if (ts.isTypeReferenceNode(type)) {
    const name = type.typeName.getText();
    return DERIVING.test(name) ? holds(type.typeArguments![0]) : namesGenerated(sources, file, name);
  }
  if (ts.isArrayTypeNode(type)) {
    return holds(type.elementType);
  }
  if (ts.isIndexedAccessTypeNode(type)) {
    return holds(type.objectType);
  }
  if (ts.isParenthesizedTypeNode(type)) {
    return holds(type.type);
  }
  if (ts.isUnionTypeNode(type)) {
    return type.types.every(holds);
  }
  // The other members narrow the generated one.
  return ts.isIntersectionTypeNode(type) ? type.types.some(holds) : /^(?:string|number|null|undefined|unknown)$/.test(type.getText());
}

function namesGenerated(sources: Map<string, string>, file: string, name: string): boolean {
  if (file === GENERATED) {
    return true;
  }
  for (const statement of parsed(scriptOf(file, sources.get(file) ?? '')).statements) {
    if (ts.isTypeAliasDeclaration(statement) && statement.name.text === name) {
      return isGenerated(sources, file, statement.type);
    }
    if ((ts.isImportDeclaration(statement) || ts.isExportDeclaration(statement)) && statement.moduleSpecifier) {
      const list = ts.isImportDeclaration(statement) ? statement.importClause?.namedBindings : statement.exportClause;
      const entry = list && 'elements' in list ? [...list.elements].find(one => one.name.text === name) : undefined;
      if (entry) {
        const from = join(dirname(file), statement.moduleSpecifier.getText().slice(1, -1));
        return namesGenerated(sources, sources.has(from) ? from : `${from}.ts`, (entry.propertyName ?? entry.name).text);
      }
    }
  }
  // The parameter of a generic function.
  return name === 'T';
}
