import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TemplateCompiler, type CompiledTemplate, type TemplateSource } from '../ports/template-compiler';

/** Compiles a template without checking it against the installation or a cluster. */
export class CompileTemplate extends Query<CompiledTemplate> {
  constructor(
    readonly tenantId: string,
    readonly source: TemplateSource,
  ) {
    super();
  }
}

@QueryHandler(CompileTemplate)
export class CompileTemplateHandler implements IQueryHandler<CompileTemplate> {
  constructor(private readonly compiler: TemplateCompiler) {}

  execute({ tenantId, source }: CompileTemplate): Promise<CompiledTemplate> {
    return this.compiler.compile(tenantId, source);
  }
}
