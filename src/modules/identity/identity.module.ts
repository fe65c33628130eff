import { Module } from '@nestjs/common';
import { CreateLoginHandler } from './commands/create-login.handler';
import { IdentityController } from './identity.controller';
import { CreateRoleBindingHandler, DeleteRoleBindingHandler } from './commands/role-bindings.handler';
import { GetRoleBindingHandler, ListRoleBindingsHandler } from './queries/role-bindings.handler';
import { SignIn } from './sign-in';

@Module({
  controllers: [IdentityController],
  providers: [
    SignIn,
    CreateLoginHandler,
    ListRoleBindingsHandler,
    GetRoleBindingHandler,
    CreateRoleBindingHandler,
    DeleteRoleBindingHandler,
  ],
  exports: [SignIn],
})
export class IdentityModule {}
