// The service Auth.

package main

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func init() {
	register("etcdserverpb.Auth", map[string]handler{
		"Authenticate":         unary(authenticate),
		"UserAdd":              unary(addUser),
		"UserChangePassword":   unary(changePassword),
		"RoleGrantPermission":  unary(grantPermission),
		"AuthEnable":           unary(enableAuth),
		"AuthDisable":          unary(disableAuth),
		"AuthStatus":           unary(authStatus),
		"UserGet":              unary(getUser),
		"UserList":             unary(listUsers),
		"UserDelete":           unary(deleteUser),
		"UserGrantRole":        unary(grantRole),
		"UserRevokeRole":       unary(revokeRole),
		"RoleAdd":              unary(addRole),
		"RoleGet":              unary(getRole),
		"RoleList":             unary(listRoles),
		"RoleDelete":           unary(deleteRole),
		"RoleRevokePermission": unary(revokePermission),
	})
}

// authenticate gives the caller a real token. Its later calls use a client that has the name and the password instead.
func authenticate(c *call, client *clientv3.Client, request *pb.AuthenticateRequest) (*pb.AuthenticateResponse, error) {
	response, err := client.Authenticate(c.ctx, request.Name, request.Password)
	// A client with an empty password does not log in.
	if err == nil && request.Password != "" {
		c.clients.loggedIn(response.Token, credentials{name: request.Name, password: request.Password})
	}
	return (*pb.AuthenticateResponse)(response), err
}

func addUser(c *call, client *clientv3.Client, request *pb.AuthUserAddRequest) (*pb.AuthUserAddResponse, error) {
	if request.HashedPassword != "" {
		return nil, errInexpressible
	}
	if request.Options == nil {
		response, err := client.UserAdd(c.ctx, request.Name, request.Password)
		return (*pb.AuthUserAddResponse)(response), err
	}
	response, err := client.UserAddWithOptions(c.ctx, request.Name, request.Password, (*clientv3.UserAddOptions)(request.Options))
	return (*pb.AuthUserAddResponse)(response), err
}

func changePassword(c *call, client *clientv3.Client, request *pb.AuthUserChangePasswordRequest) (*pb.AuthUserChangePasswordResponse, error) {
	if request.HashedPassword != "" {
		return nil, errInexpressible
	}
	response, err := client.UserChangePassword(c.ctx, request.Name, request.Password)
	return (*pb.AuthUserChangePasswordResponse)(response), err
}

func grantPermission(c *call, client *clientv3.Client, request *pb.AuthRoleGrantPermissionRequest) (*pb.AuthRoleGrantPermissionResponse, error) {
	permission := request.Perm
	if permission == nil {
		return nil, errInexpressible
	}
	kind := clientv3.PermissionType(permission.PermType)
	response, err := client.RoleGrantPermission(c.ctx, request.Name, string(permission.Key), string(permission.RangeEnd), kind)
	return (*pb.AuthRoleGrantPermissionResponse)(response), err
}

func enableAuth(c *call, client *clientv3.Client, _ *pb.AuthEnableRequest) (*pb.AuthEnableResponse, error) {
	response, err := client.AuthEnable(c.ctx)
	return (*pb.AuthEnableResponse)(response), err
}

func disableAuth(c *call, client *clientv3.Client, _ *pb.AuthDisableRequest) (*pb.AuthDisableResponse, error) {
	response, err := client.AuthDisable(c.ctx)
	return (*pb.AuthDisableResponse)(response), err
}

func authStatus(c *call, client *clientv3.Client, _ *pb.AuthStatusRequest) (*pb.AuthStatusResponse, error) {
	response, err := client.AuthStatus(c.ctx)
	return (*pb.AuthStatusResponse)(response), err
}

func getUser(c *call, client *clientv3.Client, request *pb.AuthUserGetRequest) (*pb.AuthUserGetResponse, error) {
	response, err := client.UserGet(c.ctx, request.Name)
	return (*pb.AuthUserGetResponse)(response), err
}

func listUsers(c *call, client *clientv3.Client, _ *pb.AuthUserListRequest) (*pb.AuthUserListResponse, error) {
	response, err := client.UserList(c.ctx)
	return (*pb.AuthUserListResponse)(response), err
}

func deleteUser(c *call, client *clientv3.Client, request *pb.AuthUserDeleteRequest) (*pb.AuthUserDeleteResponse, error) {
	response, err := client.UserDelete(c.ctx, request.Name)
	return (*pb.AuthUserDeleteResponse)(response), err
}

func grantRole(c *call, client *clientv3.Client, request *pb.AuthUserGrantRoleRequest) (*pb.AuthUserGrantRoleResponse, error) {
	response, err := client.UserGrantRole(c.ctx, request.User, request.Role)
	return (*pb.AuthUserGrantRoleResponse)(response), err
}

func revokeRole(c *call, client *clientv3.Client, request *pb.AuthUserRevokeRoleRequest) (*pb.AuthUserRevokeRoleResponse, error) {
	response, err := client.UserRevokeRole(c.ctx, request.Name, request.Role)
	return (*pb.AuthUserRevokeRoleResponse)(response), err
}

func addRole(c *call, client *clientv3.Client, request *pb.AuthRoleAddRequest) (*pb.AuthRoleAddResponse, error) {
	response, err := client.RoleAdd(c.ctx, request.Name)
	return (*pb.AuthRoleAddResponse)(response), err
}

func getRole(c *call, client *clientv3.Client, request *pb.AuthRoleGetRequest) (*pb.AuthRoleGetResponse, error) {
	response, err := client.RoleGet(c.ctx, request.Role)
	return (*pb.AuthRoleGetResponse)(response), err
}

func listRoles(c *call, client *clientv3.Client, _ *pb.AuthRoleListRequest) (*pb.AuthRoleListResponse, error) {
	response, err := client.RoleList(c.ctx)
	return (*pb.AuthRoleListResponse)(response), err
}

func deleteRole(c *call, client *clientv3.Client, request *pb.AuthRoleDeleteRequest) (*pb.AuthRoleDeleteResponse, error) {
	response, err := client.RoleDelete(c.ctx, request.Role)
	return (*pb.AuthRoleDeleteResponse)(response), err
}

func revokePermission(c *call, client *clientv3.Client, request *pb.AuthRoleRevokePermissionRequest) (*pb.AuthRoleRevokePermissionResponse, error) {
	response, err := client.RoleRevokePermission(c.ctx, request.Role, string(request.Key), string(request.RangeEnd))
	return (*pb.AuthRoleRevokePermissionResponse)(response), err
}
