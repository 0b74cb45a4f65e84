// The Greeting operator with client-go, in the manner of its sample controller. ../run.py describes what it does.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	admission "k8s.io/api/admission/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	typed "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/client-go/util/workqueue"
)

const manager, finalizer = "greeting-operator", "example.com/greeting"

var identity, namespace = os.Getenv("POD_NAME"), os.Getenv("POD_NAMESPACE")

// onlyProtobuf exits the process when an answer is not protobuf over HTTP/2. client-go would silently accept JSON and HTTP/1.1.
type onlyProtobuf struct{ next http.RoundTripper }

func (o onlyProtobuf) RoundTrip(request *http.Request) (*http.Response, error) {
	wanted := runtime.ContentTypeProtobuf
	answer, err := o.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if answer.StatusCode == http.StatusServiceUnavailable && answer.Header.Get("Retry-After") != "" {
		return answer, nil // the server is starting, and client-go tries again without decoding the body
	}
	if request.URL.Query().Get("watch") == "true" && answer.StatusCode == http.StatusOK {
		wanted += ";stream=watch"
	}
	if got := answer.Header.Get("Content-Type"); got != wanted || answer.ProtoMajor != 2 {
		log.Fatalf("%s %s: wanted %s over HTTP/2, got %s over %s (%s)", request.Method, request.URL, wanted, got, answer.Proto, answer.Status)
	}
	return answer, nil
}

func admit(writer http.ResponseWriter, request *http.Request) {
	var review admission.AdmissionReview
	var greeting struct{ Spec map[string]string }
	if json.NewDecoder(request.Body).Decode(&review) != nil || json.Unmarshal(review.Request.Object.Raw, &greeting) != nil {
		http.Error(writer, "the body is not the review of a Greeting", http.StatusBadRequest)
		return
	}
	answer := admission.AdmissionResponse{UID: review.Request.UID, Allowed: true}
	if strings.TrimSpace(greeting.Spec["text"]) == "" {
		answer.Allowed, answer.Result = false, &meta.Status{Code: 422, Message: "the text must not be blank"}
	} else if greeting.Spec["to"] == "" {
		kind := admission.PatchTypeJSONPatch
		answer.PatchType, answer.Patch = &kind, []byte(`[{"op": "add", "path": "/spec/to", "value": "world"}]`)
	}
	writer.Header().Set("Content-Type", "application/json")
	json.NewEncoder(writer).Encode(admission.AdmissionReview{TypeMeta: review.TypeMeta, Response: &answer})
}

func reconcile(ctx context.Context, greetings dynamic.ResourceInterface, maps typed.ConfigMapInterface, g *unstructured.Unstructured) (err error) {
	finalizers := sets.NewString(g.GetFinalizers()...)
	if g.GetDeletionTimestamp() != nil {
		if err = maps.Delete(ctx, g.GetName(), meta.DeleteOptions{}); err == nil || errors.IsNotFound(err) {
			g.SetFinalizers(finalizers.Delete(finalizer).List())
			_, err = greetings.Update(ctx, g, meta.UpdateOptions{})
		}
		return err
	}
	if !finalizers.Has(finalizer) {
		g.SetFinalizers(finalizers.Insert(finalizer).List())
		if g, err = greetings.Update(ctx, g, meta.UpdateOptions{}); err != nil {
			return err
		}
	}
	spec, _, _ := unstructured.NestedStringMap(g.Object, "spec")
	wanted, _ := json.Marshal(core.ConfigMap{
		TypeMeta:   meta.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: meta.ObjectMeta{Name: g.GetName(), OwnerReferences: []meta.OwnerReference{*meta.NewControllerRef(g, g.GroupVersionKind())}},
		Data:       map[string]string{spec["to"]: spec["text"]},
	})
	force := true
	applied, err := maps.Patch(ctx, g.GetName(), types.ApplyPatchType, wanted, meta.PatchOptions{FieldManager: manager, Force: &force})
	if err != nil {
		return err
	}
	g.Object["status"] = map[string]any{"observedGeneration": g.GetGeneration(), "configMapUID": string(applied.UID), "leader": identity}
	_, err = greetings.UpdateStatus(ctx, g, meta.UpdateOptions{})
	return err
}

func main() {
	ctx := context.Background()
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		log.Fatal(err)
	}
	config.QPS, config.Burst = 20, 30
	resource := schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "greetings"}
	greetings := dynamic.NewForConfigOrDie(config).Resource(resource).Namespace(namespace) // custom resources have no protobuf
	config.ContentType = runtime.ContentTypeProtobuf
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return onlyProtobuf{next} })
	client := kubernetes.NewForConfigOrDie(config)

	queue := workqueue.NewRateLimitingQueue(workqueue.NewItemExponentialFailureRateLimiter(10*time.Millisecond, time.Second))
	enqueue := func(object any) {
		key, _ := cache.DeletionHandlingMetaNamespaceKeyFunc(object)
		queue.Add(key)
	}
	handlers := cache.ResourceEventHandlerFuncs{AddFunc: enqueue, UpdateFunc: func(_, object any) { enqueue(object) }, DeleteFunc: enqueue}
	store, greetingInformer := cache.NewInformer(&cache.ListWatch{
		ListFunc:  func(options meta.ListOptions) (runtime.Object, error) { return greetings.List(ctx, options) },
		WatchFunc: func(options meta.ListOptions) (watch.Interface, error) { return greetings.Watch(ctx, options) },
	}, &unstructured.Unstructured{}, 0, handlers)
	maps := cache.NewListWatchFromClient(client.CoreV1().RESTClient(), "configmaps", namespace, fields.Everything())
	_, mapInformer := cache.NewInformer(maps, &core.ConfigMap{}, 0, handlers)
	go greetingInformer.Run(ctx.Done())
	go mapInformer.Run(ctx.Done())
	cache.WaitForCacheSync(ctx.Done(), greetingInformer.HasSynced, mapInformer.HasSynced)
	go func() {
		log.Fatal(http.ListenAndServeTLS("127.0.0.1:"+os.Getenv("WEBHOOK_PORT"), os.Getenv("TLS_CERT"), os.Getenv("TLS_KEY"), http.HandlerFunc(admit)))
	}()

	work := func(leading context.Context) {
		for leading.Err() == nil {
			key, _ := queue.Get()
			var err error
			if object, found, _ := store.GetByKey(key.(string)); found {
				err = reconcile(leading, greetings, client.CoreV1().ConfigMaps(namespace), object.(*unstructured.Unstructured).DeepCopy())
			}
			if err != nil {
				log.Printf("reconciling %s failed: %v", key, err)
				queue.AddRateLimited(key)
			} else {
				queue.Forget(key)
			}
			queue.Done(key)
		}
	}
	for {
		leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
			Lock: &resourcelock.LeaseLock{LeaseMeta: meta.ObjectMeta{Name: manager, Namespace: namespace},
				Client: client.CoordinationV1(), LockConfig: resourcelock.ResourceLockConfig{Identity: identity}},
			LeaseDuration: 4 * time.Second, RenewDeadline: 3 * time.Second, RetryPeriod: time.Second,
			Callbacks: leaderelection.LeaderCallbacks{OnStartedLeading: work, OnStoppedLeading: func() { log.Print("the lease is lost") }},
		})
	}
}
