// The options and operations of the client that give a request of the service KV.

package main

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

type options []clientv3.OpOption

func (o options) with(isSet bool, option clientv3.OpOption) options {
	if isSet {
		return append(o, option)
	}
	return o
}

// rangeOptions prefers the options that applications use to WithRange.
func rangeOptions(key, end []byte) options {
	switch {
	case len(end) == 0:
		return nil
	case len(key) > 0 && string(end) == "\x00":
		return options{clientv3.WithFromKey()}
	case len(key) > 0 && string(end) == clientv3.GetPrefixRangeEnd(string(key)):
		return options{clientv3.WithPrefix()}
	default:
		return options{clientv3.WithRange(string(end))}
	}
}

var sortTargets = map[pb.RangeRequest_SortTarget]clientv3.SortTarget{
	pb.RangeRequest_KEY:     clientv3.SortByKey,
	pb.RangeRequest_VERSION: clientv3.SortByVersion,
	pb.RangeRequest_CREATE:  clientv3.SortByCreateRevision,
	pb.RangeRequest_MOD:     clientv3.SortByModRevision,
	pb.RangeRequest_VALUE:   clientv3.SortByValue,
}

var sortOrders = map[pb.RangeRequest_SortOrder]clientv3.SortOrder{
	pb.RangeRequest_NONE:    clientv3.SortNone,
	pb.RangeRequest_ASCEND:  clientv3.SortAscend,
	pb.RangeRequest_DESCEND: clientv3.SortDescend,
}

func getOptions(request *pb.RangeRequest) (options, error) {
	target, hasTarget := sortTargets[request.SortTarget]
	order, hasOrder := sortOrders[request.SortOrder]
	// WithSort drops an ascending order by key, so the member would get another request.
	if !hasTarget || !hasOrder || (target == clientv3.SortByKey && order == clientv3.SortAscend) {
		return nil, errInexpressible
	}
	return rangeOptions(request.Key, request.RangeEnd).
		with(request.Limit != 0, clientv3.WithLimit(request.Limit)).
		with(request.Revision != 0, clientv3.WithRev(request.Revision)).
		with(target != clientv3.SortByKey || order != clientv3.SortNone, clientv3.WithSort(target, order)).
		with(request.Serializable, clientv3.WithSerializable()).
		with(request.KeysOnly, clientv3.WithKeysOnly()).
		with(request.CountOnly, clientv3.WithCountOnly()).
		with(request.MinModRevision != 0, clientv3.WithMinModRev(request.MinModRevision)).
		with(request.MaxModRevision != 0, clientv3.WithMaxModRev(request.MaxModRevision)).
		with(request.MinCreateRevision != 0, clientv3.WithMinCreateRev(request.MinCreateRevision)).
		with(request.MaxCreateRevision != 0, clientv3.WithMaxCreateRev(request.MaxCreateRevision)), nil
}

func putOptions(request *pb.PutRequest) options {
	return options{}.
		with(request.Lease != 0, clientv3.WithLease(clientv3.LeaseID(request.Lease))).
		with(request.PrevKv, clientv3.WithPrevKV()).
		with(request.IgnoreValue, clientv3.WithIgnoreValue()).
		with(request.IgnoreLease, clientv3.WithIgnoreLease())
}

func deleteOptions(request *pb.DeleteRangeRequest) options {
	return rangeOptions(request.Key, request.RangeEnd).with(request.PrevKv, clientv3.WithPrevKV())
}

func operationOf(request *pb.RequestOp) (clientv3.Op, error) {
	if get := request.GetRequestRange(); get != nil {
		options, err := getOptions(get)
		return clientv3.OpGet(string(get.Key), options...), err
	}
	if put := request.GetRequestPut(); put != nil {
		return clientv3.OpPut(string(put.Key), string(put.Value), putOptions(put)...), nil
	}
	if deletion := request.GetRequestDeleteRange(); deletion != nil {
		return clientv3.OpDelete(string(deletion.Key), deleteOptions(deletion)...), nil
	}
	if txn := request.GetRequestTxn(); txn != nil {
		return txnOf(txn)
	}
	return clientv3.Op{}, errInexpressible
}

func txnOf(request *pb.TxnRequest) (clientv3.Op, error) {
	comparisons, err := convertAll(request.Compare, comparisonOf)
	if err != nil {
		return clientv3.Op{}, err
	}
	success, err := convertAll(request.Success, operationOf)
	if err != nil {
		return clientv3.Op{}, err
	}
	failure, err := convertAll(request.Failure, operationOf)
	return clientv3.OpTxn(comparisons, success, failure), err
}

func convertAll[From, To any](items []From, convert func(From) (To, error)) ([]To, error) {
	var all []To
	for _, item := range items {
		one, err := convert(item)
		if err != nil {
			return nil, err
		}
		all = append(all, one)
	}
	return all, nil
}

var operators = map[pb.Compare_CompareResult]string{
	pb.Compare_EQUAL:     "=",
	pb.Compare_NOT_EQUAL: "!=",
	pb.Compare_GREATER:   ">",
	pb.Compare_LESS:      "<",
}

func comparisonOf(request *pb.Compare) (clientv3.Cmp, error) {
	var (
		target pb.Compare_CompareTarget
		of     func(key string) clientv3.Cmp
		value  any
	)
	switch union := request.TargetUnion.(type) {
	case *pb.Compare_Version:
		target, of, value = pb.Compare_VERSION, clientv3.Version, union.Version
	case *pb.Compare_CreateRevision:
		target, of, value = pb.Compare_CREATE, clientv3.CreateRevision, union.CreateRevision
	case *pb.Compare_ModRevision:
		target, of, value = pb.Compare_MOD, clientv3.ModRevision, union.ModRevision
	case *pb.Compare_Value:
		target, of, value = pb.Compare_VALUE, clientv3.Value, string(union.Value)
	case *pb.Compare_Lease:
		target, of, value = pb.Compare_LEASE, clientv3.LeaseValue, clientv3.LeaseID(union.Lease)
	}
	operator, hasOperator := operators[request.Result]
	if of == nil || target != request.Target || !hasOperator {
		return clientv3.Cmp{}, errInexpressible
	}
	comparison := clientv3.Compare(of(string(request.Key)), operator, value)
	switch end := string(request.RangeEnd); end {
	case "":
		return comparison, nil
	case clientv3.GetPrefixRangeEnd(string(request.Key)):
		return comparison.WithPrefix(), nil
	default:
		return comparison.WithRange(end), nil
	}
}
